// Sorts tables, opens what a link leads into, shows exact values, and zooms timelines. The URL fragment holds the
// selection. The content is the same without this script.
(function () {
  "use strict";
  var all = function (selector, within) { return Array.from((within || document).querySelectorAll(selector)); };

  // Tables.
  var units = { "µs": 1, ms: 1e3, s: 1e6 };
  // value is what a cell is sorted by: the exact value in its tooltip, or the number that its text begins with, or the text.
  function value(cell) {
    if (cell.title) return parseFloat(cell.title);
    var text = cell.textContent.trim();
    if (cell.classList.contains("missing") || text === "" || text === "—") return null;
    var number = /^[[(≥><×±+]?\s*([-−]?\d+(?:[,\u00a0]\d{3})*(?:\.\d+)?(?:e[-+]?\d+)?)\s*(µs|ms|s)?(?![a-z])/.exec(text);
    if (!number) return text.toLowerCase();
    return Number(number[1].replace(/[,\u00a0]/g, "").replace("−", "-")) * (units[number[2]] || 1);
  }
  function compare(a, b) {
    if (typeof a === "number" && typeof b === "number") return a - b;
    if (typeof a !== typeof b) return typeof a === "number" ? -1 : 1;
    return a.localeCompare(b, "en", { numeric: true });
  }
  function sort(table, written, column, order) {
    var rows = written.map(function (row) { return { row: row, value: value(row.cells[column]) }; });
    if (order) {
      rows.sort(function (a, b) {
        if (a.value === null || b.value === null) return (a.value === null) - (b.value === null); // at the end both ways
        return order * compare(a.value, b.value);
      });
    }
    rows.forEach(function (r) { table.tBodies[0].appendChild(r.row); });
  }
  all("table").forEach(function (table) {
    var written = Array.from(table.tBodies[0].rows);
    // The rows of a first screen's table refer to each other, as a ratio does to the values above it.
    if (written.length < 2 || table.closest(".arms, .summary, .answers")) return;
    var heads = Array.from(table.tHead.rows[0].cells);
    heads.forEach(function (head, column) {
      var button = document.createElement("button");
      button.type = "button";
      button.append.apply(button, Array.from(head.childNodes));
      if (!button.textContent.trim()) return;
      head.appendChild(button);
      button.addEventListener("click", function () {
        var now = head.getAttribute("aria-sort");
        heads.forEach(function (h) { h.removeAttribute("aria-sort"); });
        if (now === "ascending") head.setAttribute("aria-sort", "descending");
        else if (now !== "descending") head.setAttribute("aria-sort", "ascending");
        sort(table, written, column, now === "ascending" ? -1 : now === "descending" ? 0 : 1);
      });
    });
  });

  // Exact values.
  var note = document.createElement("div");
  note.className = "say";
  note.setAttribute("aria-hidden", "true");
  function say(within, x, y, text) {
    var box = within.closest("figure"), at = box.getBoundingClientRect();
    note.textContent = text;
    box.appendChild(note);
    var half = note.offsetWidth / 2;
    note.style.left = Math.min(Math.max(x - at.left, half), Math.max(half, at.width - half)) + "px";
    note.style.top = y - at.top + "px";
  }
  function hush() { note.remove(); }
  // A finger leaves at the end of each tap, so its value stays until the next tap.
  function leave(event) { if (event.pointerType !== "touch") hush(); }
  document.addEventListener("pointerdown", hush, true);
  function time(us) {
    return us < 1e3 ? us + " µs" : us < 1e6 ? Number((us / 1e3).toPrecision(3)) + " ms" : Number((us / 1e6).toPrecision(3)) + " s";
  }

  // Timelines.
  var panels = all("[data-us]").map(function (panel) {
    var lines = panel.querySelector("svg"), words = all("text.m", panel), box = lines.viewBox.baseVal;
    return {
      element: panel, lines: lines, words: words, left: box.x, width: box.width, height: box.height,
      length: Number(panel.dataset.length), step: Number(panel.dataset.width), us: panel.dataset.us.split(","),
      marks: all(":scope > svg", panel).slice(1).map(function (m) { return { element: m, at: parseFloat(m.getAttribute("x")) }; }),
    };
  });
  var withoutValue = { w: "warm-up", 0: "no response", "": "not measured" };
  function place(element, share) {
    element.setAttribute("x", share + "%");
    element.style.display = share < 0 || share > 100 ? "none" : "";
  }
  // zoom shows a part of the run of one arm, or of all; without a part, the whole run.
  function zoom(from, to, arm) {
    panels.forEach(function (p) {
      var view = p.view = to > from && (!arm || arm === p.element.dataset.arm) ? [from, to] : null;
      var a = view ? from : 0, b = view ? to : p.length;
      p.lines.setAttribute("viewBox", [p.left + p.width * a / p.length, 0, p.width * (b - a) / p.length, p.height].join(" "));
      p.element.classList.toggle("near", !!view);
      p.marks.forEach(function (m) { place(m.element, 100 * (m.at / 100 * p.length - a) / (b - a)); });
      all(".near-tick", p.element).forEach(function (t) { t.remove(); });
      p.words.forEach(function (w) { w.style.display = view ? "none" : ""; });
      if (!view || !p.words.length) return;
      var step = [.01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 20].find(function (s) { return (b - a) / s <= 6; }) || 50 * Math.ceil((b - a) / 300);
      for (var at = Math.ceil(a / step); at * step <= b; at++) {
        var tick = p.words[0].cloneNode();
        tick.style.display = "";
        tick.classList.add("near-tick");
        tick.textContent = Number((at * step).toFixed(2)) + " s";
        place(tick, 100 * (at * step - a) / (b - a));
        p.element.appendChild(tick);
      }
    });
  }
  function address(hash) { history.replaceState(null, "", hash || location.pathname + location.search); }
  panels.forEach(function (p) {
    var began = null;
    function seconds(event) {
      var edge = p.element.getBoundingClientRect(), from = p.view ? p.view[0] : 0, to = p.view ? p.view[1] : p.length;
      return from + (to - from) * Math.min(Math.max((event.clientX - edge.left) / edge.width, 0), 1);
    }
    function read(e) {
      var at = seconds(e), us = p.us[Math.min(Math.floor(at / p.step), p.us.length - 1)];
      var text = at.toFixed(2) + " s: " + (withoutValue[us] || "maximum " + time(Number(us)));
      if (began !== null && Math.abs(at - began) > p.step) text = began.toFixed(2) + " to " + at.toFixed(2) + " s";
      say(p.element, e.clientX, p.element.getBoundingClientRect().top + 8, text);
    }
    p.element.addEventListener("pointerdown", function (e) {
      began = seconds(e);
      p.element.setPointerCapture(e.pointerId);
      read(e);
    });
    p.element.addEventListener("pointermove", read);
    p.element.addEventListener("pointerup", function (e) {
      var from = Math.min(began, seconds(e)), to = Math.max(began, seconds(e));
      began = null;
      if (to - from > 3 * p.step) {
        zoom(from, to);
        address("#t=" + from.toFixed(2) + "-" + to.toFixed(2));
      } else if (p.view) {
        zoom(0, 0);
        address("");
      }
    });
    p.element.addEventListener("pointerleave", function (e) { began = null; leave(e); });
  });

  // Dots.
  var dots = all("a[data-at]");
  function show(dot) {
    var box = dot.getBoundingClientRect();
    say(dot, box.left + box.width / 2, box.top, dot.getAttribute("aria-label"));
  }
  function pick(dot) {
    dots.forEach(function (d) { d.classList.toggle("on", d === dot); });
    zoom(Math.max(0, dot.dataset.at - .5), Number(dot.dataset.at) + 2, dot.dataset.arm);
    var zoomed = panels.find(function (p) { return p.view; });
    if (!zoomed) return show(dot);
    zoomed.element.scrollIntoView({ block: "center" });
    var box = zoomed.element.getBoundingClientRect();
    say(zoomed.element, box.left + box.width / 2, box.top + 8, dot.getAttribute("aria-label"));
  }
  dots.forEach(function (dot) {
    ["pointerenter", "focus"].forEach(function (type) { dot.addEventListener(type, function () { show(dot); }); });
    ["pointerleave", "blur"].forEach(function (type) {
      dot.addEventListener(type, function (e) { if (dot.closest("figure").contains(note)) leave(e); });
    });
    dot.addEventListener("click", function (e) {
      e.preventDefault();
      address(dot.getAttribute("href"));
      pick(dot);
    });
  });

  // Links into what is closed.
  function openAround(id) {
    var target = id && document.getElementById(id);
    for (var box = target; box; box = box.parentElement) if (box.tagName === "DETAILS") box.open = true;
    if (target) target.scrollIntoView();
  }
  function follow() {
    var hash = decodeURIComponent(location.hash), times = /^#t=([\d.]+)-([\d.]+)$/.exec(hash);
    if (times) return zoom(Number(times[1]), Number(times[2]));
    var dot = dots.find(function (d) { return d.getAttribute("href") === hash; });
    if (!dot) return openAround(hash.slice(1));
    dot.closest("figure").scrollIntoView();
    pick(dot);
  }
  window.addEventListener("hashchange", follow);
  if (location.hash) follow();
  var closed = [];
  window.addEventListener("beforeprint", function () {
    closed = all("details.figures:not([open])");
    closed.forEach(function (box) { box.open = true; });
  });
  window.addEventListener("afterprint", function () {
    closed.forEach(function (box) { box.open = false; });
  });
})();

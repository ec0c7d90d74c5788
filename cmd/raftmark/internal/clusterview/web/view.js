// Draws a cluster: the nodes and their messages in a ring, and the logs in rows. The types mirror view.go.
"use strict";

/**
 * @typedef {{after: number, upto: number, term: number, label?: string}} Run
 * @typedef {{state: string, match: number, next: number, lag: number, inflight: number, window: number}} Replication
 * @typedef {{id: number, role: string, term: number, vote?: number, timer?: number, fault?: string, facts?: string[],
 *   log?: Run[], last: number, durable: number, commit: number, applied: number, progress?: Replication}} RaftNode
 * @typedef {{id: number, from: number, to: number, sent: number, due: number, kind: string, label?: string,
 *   text: string, terms?: number[], lost?: boolean}} RaftMessage
 * @typedef {{nodes: RaftNode[], links?: {from: number, to: number, state: string}[], messages?: RaftMessage[],
 *   after: number, upto: number}} View
 * @typedef {Record<string, string | number>} Attributes
 */

/** @template {Element} E @param {E} e @param {Attributes} attributes @param {(Node | string)[]} children */
function fill(e, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, String(value));
  e.append(...children);
  return e;
}

/** Creates an HTML element. @param {string} tag @param {Attributes} attributes @param {(Node | string)[]} children */
const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** Creates an SVG element. @param {string} tag @param {Attributes} attributes @param {(Node | string)[]} children */
const svg = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

/** @param {string} id */
const byID = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Sets the text only if it differs, which keeps selections and live regions quiet. @param {string} id @param {string} text */
function setText(id, text) {
  if (byID(id).textContent !== text) byID(id).textContent = text;
}

/** @param {number} n */
const count = (n) => Math.round(n).toLocaleString("en-US");

/** Returns the style that gives a term its color. Neighboring terms get distant hues. @param {number} term */
const termStyle = (term) => term ? `--hue:${[350, 250, 145, 75, 305, 30, 195, 110][term % 8]}` : "--chroma:0";

/** @param {RaftNode} n */
const absent = (n) => ["down", "paused", "no reply"].includes(n.role);

/** @param {RaftMessage} m */
const cellWidth = (m) => (m.terms ?? []).length > 3 ? 30 : 15;

/** @param {RaftMessage} m */
const messageWidth = (m) => m.terms ? cellWidth(m) * (m.terms.length > 3 ? 1 : m.terms.length) : 6.6 * (m.label ?? "").length + 12;

class ClusterView {
  /** The maximum number of log positions that are drawn as single entries. */
  static entriesMax = 28;

  /**
   * @param {HTMLElement} root
   * @param {{select?: (id: number) => void, drop?: (id: number) => void}} on
   */
  constructor(root, on) {
    this.on = on;
    this.drawnLinks = "";
    this.links = svg("g");
    this.messages = svg("g", { "aria-hidden": "true" });
    this.nodes = svg("g");
    this.logs = html("div", { class: "logs" });
    /** @type {Map<number, {x: number, y: number}>} */
    this.places = new Map();
    /** @type {{message: RaftMessage, shape: SVGElement}[]} */
    this.flying = [];
    const key = (/** @type {string} */ kind, /** @type {string} */ text) => html("li", {}, html("i", { class: kind }), text);
    root.append(
      svg("svg", { class: "ring", viewBox: "0 0 400 360", role: "group", "aria-label": "Nodes" },
        this.links, this.nodes, this.messages),
      html("div", {}, this.logs, html("ul", { class: "legend" }, key("entry committed", "known to be committed"),
        key("entry", "stored"), key("entry volatile", "not on disk yet"), key("commit", "commit index"),
        key("applied", "applied"), html("li", {}, "Numbers and colors are terms."))));
  }

  /** @param {View} view @param {number} selected */
  draw(view, selected) {
    const n = view.nodes.length;
    this.places = new Map(view.nodes.map((node, i) => [node.id, {
      x: 200 + 150 * Math.sin(2 * Math.PI * i / n), y: (n === 3 ? 200 : 180) - (n === 3 ? 140 : 122) * Math.cos(2 * Math.PI * i / n),
    }]));
    this.drawLinks(view);
    this.drawNodes(view, selected);
    this.flying = (view.messages ?? []).map((message) => ({ message, shape: this.messageShape(message) }));
    this.messages.replaceChildren(...this.flying.map((f) => f.shape));
    this.logs.replaceChildren(indexRow(view), ...view.nodes.map((node) => logRow(node, view)));
  }

  /** @param {number} id */
  place(id) { return this.places.get(id) ?? { x: 200, y: 175 }; }

  /** @param {View} view */
  drawLinks(view) {
    const key = JSON.stringify([[...this.places.keys()], view.links]);
    if (key === this.drawnLinks) return; // redrawing would restart the animation
    this.drawnLinks = key;
    this.links.replaceChildren(...view.nodes.flatMap((a) => view.nodes.filter((b) => b.id > a.id).map((b) => {
      const found = (view.links ?? []).find((l) => Math.min(l.from, l.to) === a.id && Math.max(l.from, l.to) === b.id);
      const from = this.place(found?.from ?? a.id), to = this.place(found?.to ?? b.id);
      return svg("line", { class: `link ${found?.state ?? ""}`, x1: from.x, y1: from.y, x2: to.x, y2: to.y });
    })));
  }

  /** Nodes keep their elements, and with them the keyboard focus. @param {View} view @param {number} selected */
  drawNodes(view, selected) {
    const select = this.on.select;
    while (this.nodes.children.length > view.nodes.length) this.nodes.lastChild?.remove();
    view.nodes.forEach((n, i) => {
      let g = /** @type {SVGElement | undefined} */ (this.nodes.children[i]);
      if (!g) {
        g = this.nodes.appendChild(svg("g", select ? { role: "button", tabindex: 0 } : { role: "img" }));
        g.append(svg("g"), svg("circle", { class: "target", r: 37 }));
      }
      const at = this.place(n.id), outward = at.y < 170 ? -43 : 52;
      fill(g, {
        class: `node ${absent(n) ? "absent" : n.role}`, transform: `translate(${at.x} ${at.y})`, "data-node": n.id,
        ...(select ? { "aria-pressed": String(n.id === selected) } : { "aria-label": `Node ${n.id}: ${n.role}, term ${n.term}` }),
      }, []);
      g.onclick = () => select?.(n.id);
      g.onkeydown = (e) => {
        if (e.key !== "Enter" && e.key !== " ") return;
        e.preventDefault();
        select?.(n.id);
      };
      g.firstElementChild?.replaceChildren(
        svg("circle", { class: "body", r: n.role === "leader" ? 30 : 27, style: termStyle(absent(n) ? 0 : n.term) }),
        svg("circle", { class: "timer", r: 32, pathLength: 1, "stroke-dasharray": `${n.timer ?? 0} 1`, transform: "rotate(-90)" }),
        svg("text", { class: "id", y: 1 }, String(n.id)), svg("text", { class: "term", y: 15 }, `term ${n.term}`),
        svg("text", { class: "role", y: outward }, n.role));
    });
  }

  /** @param {RaftMessage} m */
  messageShape(m) {
    const g = svg("g", { class: `message ${m.kind}${m.lost ? " lost" : ""}` }, svg("title", {}, m.text));
    const terms = m.terms ?? [], cell = cellWidth(m), width = messageWidth(m);
    if (terms.length > 0) {
      // A long batch is one cell with its size, in the color of its last entry.
      (terms.length > 3 ? terms.slice(-1) : terms).forEach((term, i) => {
        const x = cell * i - width / 2;
        g.append(svg("rect", { class: "carried", x, y: -9, width: cell, height: 18, rx: 3, style: termStyle(term) }),
          svg("text", { x: x + cell / 2, y: 4 }, terms.length > 3 ? `×${terms.length}` : String(term)));
      });
    } else if (m.label) {
      g.append(svg("rect", { x: -width / 2, y: -9, width, height: 18, rx: 9 }), svg("text", { y: 4 }, m.label));
    } else {
      g.append(svg("circle", { r: 3.5 }));
    }
    if (m.lost && m.kind !== "heartbeat") g.append(svg("path", { class: "cross", d: "M-6 -6 6 6M6 -6 -6 6" }));
    if (!m.lost) g.onclick = () => this.on.drop?.(m.id);
    return g;
  }

  /** Places the messages at a time, in steps. @param {number} time */
  move(time) {
    this.flying.forEach(({ message: m, shape }, i) => {
      const from = this.place(m.from), to = this.place(m.to), dx = to.x - from.x, dy = to.y - from.y;
      const length = Math.hypot(dx, dy) || 1, part = Math.min((time - m.sent) / (m.due - m.sent), 1);
      // Each direction has its own lane, and messages that travel together follow each other.
      const ahead = this.flying.slice(0, i).filter(({ message: o }) =>
        o.from === m.from && o.to === m.to && o.sent === m.sent && (o.kind === "heartbeat") === (m.kind === "heartbeat"));
      const along = (30 + (length - 60) * (m.lost ? Math.min(part, 0.5) : part) - (m.kind === "heartbeat" ? 9 : 19) * ahead.length) / length;
      const aside = m.kind === "heartbeat" ? 0 : (3 + (Math.abs(dy) * messageWidth(m) / 2 + Math.abs(dx) * 9) / length) / length;
      shape.setAttribute("transform", `translate(${from.x + dx * along - dy * aside} ${from.y + dy * along + dx * aside})`);
    });
  }
}

/** Returns the style that places the index range (after, upto]. @param {View} view @param {number} after @param {number} upto */
function spanStyle(view, after, upto) {
  const percent = (/** @type {number} */ i) => 100 * Math.max(0, i - view.after) / (view.upto - view.after);
  return `left:${percent(after)}%;width:${percent(upto) - percent(after)}%`;
}

/** @param {View} view */
function indexRow(view) {
  const row = html("div", { class: "indexes", "aria-hidden": "true" });
  if (view.upto - view.after > ClusterView.entriesMax || view.upto > 99) {
    row.append(html("span", { style: "left:0" }, `index ${count(view.after + 1)}`), html("span", { style: "right:0" }, count(view.upto)));
  } else {
    for (let i = view.after; i < view.upto; i++) row.append(html("span", { style: spanStyle(view, i, i + 1) }, String(i + 1)));
  }
  return row;
}

/** @param {RaftNode} n @param {View} view */
function logRow(n, view) {
  const single = view.upto - view.after <= ClusterView.entriesMax;
  const track = html("div", {
    class: single ? "track" : "track bars", role: "img",
    "aria-label": `Log: last index ${n.last}, committed ${n.commit}, applied ${n.applied}` +
      (single ? `, terms ${(n.log ?? []).map((r) => r.term || "unknown").join(" ")}` : ""),
  });
  for (const run of n.log ?? []) {
    for (let after = run.after, upto; after < run.upto; after = upto) {
      upto = single ? after + 1 : Math.min(run.upto, ...[n.commit, n.durable].filter((i) => i > after));
      const wide = single || upto - after > (view.upto - view.after) / 6;
      track.append(html("span", {
        class: `entry${upto <= n.commit ? " committed" : ""}${upto > n.durable ? " volatile" : ""}`,
        style: `${spanStyle(view, after, upto)};${termStyle(run.term)}`,
      }, html("b", {}, !wide ? "" : (single ? "" : "term ") + (run.term || "?")), html("small", {}, run.label ?? "")));
    }
  }
  track.append(html("i", { class: "applied", style: spanStyle(view, 0, n.applied) }));
  if (n.commit >= view.after) track.append(html("i", { class: "commit", style: spanStyle(view, n.commit, n.commit) }));
  const facts = [...(n.facts ?? [])], p = n.progress;
  if (n.vote && n.role !== "leader" && !p && !absent(n)) facts.push(`voted for ${n.vote}`);
  if (p) {
    facts.push(single && view.upto < 100 ? `match ${p.match}, next ${p.next}` : `lag ${p.match > 0 ? count(p.lag) : "unknown"}`,
      p.state === "replicate" ? `window ${p.inflight}/${p.window}` : p.state === "probe" ? "probing" : p.state);
  } else if (!single) {
    facts.push(`commit ${count(n.commit)}`);
  }
  return html("div", { class: `log ${absent(n) ? "absent" : n.role}` },
    html("p", {}, html("b", {}, `Node ${n.id}`), html("em", {}, n.role), html("strong", {}, n.fault ?? ""),
      html("span", {}, facts.join(" · "))), track);
}

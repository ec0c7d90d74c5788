// Polls the state of a benchmark or a local cluster, and draws it. The types mirror board.go and meter.go.
"use strict";

/**
 * @typedef {{at: number, width: number, perS: number, unacked?: number, p50: number, p99: number}} Sample
 * @typedef {{at: number, name: string, from: number, to: number, open?: boolean, atLeast?: boolean,
 *   atMost?: boolean}} Fault
 * @typedef {{at: number, node: number, term: number}} Election
 * @typedef {{title: string, now: number, progress?: {text: string, elapsed: number, left: number}, notes?: string[],
 *   samples?: Sample[], faults?: Fault[], elections?: Election[], leader?: Election, view?: View, diagnosis?: string[],
 *   rate?: number, reports?: {verdict: string, page: string}[], done?: boolean}} State
 */
{
  const rates = [0, 2, 10, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000, 50000];
  const headers = { Authorization: `Bearer ${location.hash.slice(1)}` };
  const slider = /** @type {HTMLInputElement} */ (byID("rate")), target = /** @type {HTMLSelectElement} */ (byID("target"));
  /** @type {State} */
  let state = { title: "", now: 0 };
  /** @type {ClusterView | undefined} */
  let view;
  let sliding = false;

  /** @param {string} path @param {object} [body] */
  async function request(path, body) {
    const response = await fetch(path, body ? { method: "POST", headers, body: JSON.stringify(body) } : { headers });
    if (!response.ok) throw new Error((await response.text()).trim());
    return response;
  }

  /** @param {number} us */
  const duration = (us) => us < 1000 ? `${Math.round(us)} µs` :
    us < 999500 ? `${Number((us / 1e3).toPrecision(3))} ms` : `${Number((us / 1e6).toPrecision(3))} s`;
  /** @param {number} s */
  const clock = (s) => `${Math.floor(s / 60)}:${String(Math.floor(s % 60)).padStart(2, "0")}`;
  /** @param {Fault} f */
  const bound = (f) => f.atLeast ? "≥ " : f.atMost ? "≤ " : "";
  /** @param {Fault} f */
  const outage = (f) => f.to > f.from ? bound(f) + duration((f.to - f.from) * 1e6) : "no load";

  /**
   * Draws the last minute. A line ends where a value is missing, so that an outage is never bridged.
   * @param {string} id
   * @param {{color: string, value: (s: Sample) => number | undefined}[]} series
   * @param {boolean} logarithmic
   */
  function chart(id, series, logarithmic) {
    const root = byID(id), width = Math.max(200, root.clientWidth), left = 50, top = logarithmic ? 8 : 30, bottom = 140;
    const span = state.now < 30 || width < 500 ? 30 : 60, end = Math.max(state.now, span), start = end - span;
    const samples = (state.samples ?? []).filter((s) => s.at >= start);
    const values = series.flatMap((line) => samples.map(line.value)).filter((v) => v !== undefined);
    let ticks = [];
    if (logarithmic) {
      const high = Math.ceil(Math.log10(Math.max(10000, ...values)));
      for (let e = Math.floor(Math.log10(Math.min(1000, ...values))); e <= high; e++) ticks.push(10 ** e);
    } else {
      const half = Math.max(10, ...values) / 2, unit = 10 ** Math.floor(Math.log10(half));
      ticks = [0, 1, 2].map((i) => i * unit * Math.ceil(half / unit));
    }
    const scale = logarithmic ? Math.log10 : (/** @type {number} */ v) => v, low = scale(ticks[0]);
    const y = (/** @type {number} */ v) => bottom - (bottom - top) * (scale(v) - low) / (scale(ticks[ticks.length - 1]) - low);
    const x = (/** @type {number} */ t) => left + (width - left - 2) * Math.max(0, t - start) / span;
    const shapes = ticks.flatMap((v) => [svg("line", { class: "grid", x1: left, x2: width, y1: y(v), y2: y(v) }),
      svg("text", { x: left - 6, y: y(v) + 4, "text-anchor": "end" }, logarithmic ? duration(v) : count(v))]);
    for (let t = Math.ceil(start / 10) * 10; x(t) < width - 14; t += 10) {
      shapes.push(svg("text", { x: x(t), y: bottom + 15, "text-anchor": "middle" }, clock(t)));
    }
    /** Newer labels win where two would overlap. @param {string} kind @param {number} row @param {{at: number, name: string}[]} marks */
    const mark = (kind, row, marks) => {
      let free = width;
      for (const { at, name: full } of marks.filter((m) => m.at >= start).reverse()) {
        const name = kind === "fault" && free < width && x(at) + 6 * full.length > free ? full.split(" ")[0] : full;
        const size = 6 * name.length, from = Math.min(x(at) + 3, width - size);
        shapes.push(svg("line", { class: kind, x1: x(at), x2: x(at), y1: top, y2: bottom }));
        if (logarithmic || from + size > free) continue;
        shapes.push(svg("text", { class: kind, x: from - 3, y: row }, name));
        free = from;
      }
    };
    for (const f of (state.faults ?? []).filter((f) => f.to >= start)) {
      shapes.push(svg("rect", { class: "outage", x: x(f.from), width: x(f.to) - x(f.from), y: top, height: bottom - top }));
    }
    mark("fault", 10, state.faults ?? []);
    mark("election", 24, (state.elections ?? []).map((e) => ({ at: e.at, name: `node ${e.node} leads` })));
    for (const line of series) {
      let d = "", joinedUntil = -1;
      for (const s of samples) {
        const v = line.value(s);
        if (v !== undefined) d += `${s.at - 1.5 * s.width < joinedUntil ? "L" : "M"}${x(s.at)} ${y(v)}h0`;
        joinedUntil = v === undefined ? -1 : s.at;
      }
      shapes.push(svg("path", { d, stroke: `var(--${line.color})` }));
    }
    root.replaceChildren(...shapes);
  }

  function drawNumbers() {
    const recent = (state.samples ?? []).filter((s) => s.at > state.now - 1.1), last = recent.filter((s) => s.p50).pop();
    const sum = (/** @type {(s: Sample) => number} */ f) => recent.reduce((total, s) => total + f(s), 0);
    setText("throughput", recent.length > 0 ? `${count(sum((s) => s.perS * s.width) / sum((s) => s.width))}/s` : "–");
    setText("p50", last?.p50 ? duration(last.p50) : "–");
    setText("p99", last?.p99 ? duration(last.p99) : "–");
    const leader = state.view ? state.view.nodes.filter((n) => n.role === "leader").sort((a, b) => b.term - a.term)
      .map((n) => ({ node: n.id, term: n.term }))[0] : state.leader;
    setText("leader", leader ? `node ${leader.node}` : state.view ? "none" : "–");
    const faults = state.faults ?? [];
    setText("outage", faults.length > 0 ? outage(faults[faults.length - 1]) : "–");
    const rows = faults.map((f, i) => {
      const until = Math.min(faults[i + 1]?.at ?? Infinity, f.to + 5);
      const elected = (state.elections ?? []).filter((e) => e.at >= f.at && e.at < until).pop();
      return html("tr", {}, html("td", { class: "num" }, clock(f.at)), html("td", {}, f.name),
        html("td", {}, elected ? `node ${elected.node}, term ${elected.term}` : "–"), html("td", { class: "num" }, outage(f)));
    }).reverse().slice(0, 12);
    if (rows.length === 0) rows.push(html("tr", {}, html("td", { colspan: 4, class: "missing" }, "None so far.")));
    byID("faults").replaceChildren(...rows);
  }

  function drawControls() {
    byID("controls").hidden = state.rate === undefined;
    if (state.rate === undefined) return;
    if (!sliding) slider.value = String(rates.findIndex((r) => r >= (state.rate ?? 0)));
    setText("offered", `${count(rates[Number(slider.value)])}/s`);
    slider.setAttribute("aria-valuetext", `${rates[Number(slider.value)]} writes per second`);
    const ids = [0, ...(state.view?.nodes ?? []).map((n) => n.id)], chosen = Number(target.value);
    if ([...target.options].map((o) => o.value).join() !== ids.join()) {
      target.replaceChildren(...ids.map((id) => html("option", { value: id }, id ? `node ${id}` : "leader")));
      target.value = String(ids.includes(chosen) ? chosen : 0);
    }
    setText("kill", `Kill ${target.selectedOptions[0].text}`);
  }

  function draw() {
    const p = state.progress;
    setText("title", state.title);
    setText("status", state.done ? "Finished." : p ? p.text + (p.left > 0 ? ` · about ${clock(p.left)} left` : "") :
      state.rate === undefined ? "Starting…" : "A killed node restarts after 3 seconds. Other faults last until you heal them.");
    Object.assign(byID("progress"), { hidden: !p || state.done, value: p && p.left > 0 ? p.elapsed / (p.elapsed + p.left) : 0 });
    drawControls();
    byID("nodes").hidden = !state.view;
    if (state.view) {
      const select = (/** @type {number} */ id) => { target.value = target.value === String(id) ? "0" : String(id); draw(); };
      view ??= new ClusterView(byID("cluster"), state.rate === undefined ? {} : { select });
      view.draw(state.view, Number(target.value));
    }
    drawNumbers();
    chart("rates", [{ color: "link", value: (s) => s.perS }, { color: "bad", value: (s) => s.unacked && s.unacked / s.width }], false);
    chart("latencies", [{ color: "warn", value: (s) => s.p99 || undefined }, { color: "link", value: (s) => s.p50 || undefined }], true);
    byID("diagnosed").hidden = !state.diagnosis;
    byID("diagnosis").replaceChildren(...(state.diagnosis ?? []).map((text) => html("li", {}, text)));
    byID("noted").hidden = !state.notes;
    byID("notes").replaceChildren(...(state.notes ?? []).slice(-8).reverse().map((text) => html("li", {}, text)));
  }

  /** Keeps each report in the browser, so that its link outlives the server. */
  async function fetchReports() {
    for (const [i, r] of (state.reports ?? []).entries()) {
      if (i < byID("reports").children.length) continue;
      const href = URL.createObjectURL(await (await request(`report/${i}`)).blob());
      byID("reports").append(html("li", {}, html("b", {}, `Verdict: ${r.verdict}. `),
        html("a", { href, target: "_blank" }, "Open the report"), html("div", { class: "quiet" }, `Saved as ${r.page}`)));
    }
  }

  async function poll() {
    try {
      state = await (await request("state")).json();
      setText("problem", "");
      draw();
      await fetchReports();
      if (state.done) return void fetch("finished", { headers }).catch(() => {}); // the server may exit before it replies
      setTimeout(poll, state.rate === undefined ? 1000 : 250); // a benchmark may share its CPUs with this browser
    } catch (e) {
      setText("problem", e instanceof TypeError ? "raftmark has stopped or is unreachable. This is its last state." : String(e));
      setTimeout(poll, 2000);
    }
  }

  /** @param {object} action */
  async function act(action) {
    setText("refusal", "");
    await request("action", action).catch((e) => setText("refusal", e.message));
  }

  for (const verb of ["kill", "pause", "isolate", "slow", "heal", "add", "remove"]) {
    const button = byID(verb);
    button.onclick = async () => {
      if (button.ariaDisabled === "true") return;
      if (verb === "remove" && !confirm(`Remove ${target.selectedOptions[0].text} from the cluster permanently?`)) return;
      button.ariaDisabled = "true";
      await act({ do: verb, node: Number(target.value) });
      button.ariaDisabled = "false";
    };
  }
  slider.oninput = () => { sliding = true; drawControls(); };
  slider.onchange = async () => {
    const rate = rates[Number(slider.value)];
    await act({ do: "rate", rate });
    state.rate = rate;
    sliding = rate !== rates[Number(slider.value)];
  };
  target.onchange = draw;
  window.addEventListener("resize", draw);
  window.addEventListener("hashchange", () => location.reload());
  poll();
}

// Plays the frames of a scene. Go computes them: on the server, or as WebAssembly if engine.js has defined lessonsWasm.
"use strict";

/**
 * @typedef {View & {say?: string, events?: string[], checks: number, violated?: string, violation?: string}} Frame
 * @typedef {{id: string, title: string, paper: string, thesis?: boolean, heldTimers?: boolean, code: string[]}} Scene
 * @typedef {{lessons: {title: string, scenes: Scene[]}[], properties: {name: string, text: string}[], scene?: string,
 *   frames?: Frame[], error?: string}} Answer
 */
{
  const repository = "https://github.com/raftmark/raftmark/blob/main/raft/";
  const paper = "https://raft.github.io/raft.pdf", thesis = "https://github.com/ongardie/dissertation";
  const input = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (byID(id));
  const host = /** @type {any} */ (window);

  /** Starts the WebAssembly build, which is gzipped and in base64 so that the page also works as a local file. */
  async function startWasm() {
    const bytes = Uint8Array.from(atob(host.lessonsWasm), (c) => c.charCodeAt(0));
    const code = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip")));
    const go = new host.Go();
    go.run((await WebAssembly.instantiate(await code.arrayBuffer(), go.importObject)).instance);
  }
  const wasm = host.lessonsWasm && startWasm();

  /** @param {string} query @returns {Promise<Answer>} */
  async function ask(query) {
    if (!wasm) return (await fetch(`answer?${query}`)).json();
    await wasm;
    return JSON.parse(host.lessonAnswer(query));
  }

  /** @type {Answer} */
  let answer = { lessons: [], properties: [] };
  /** @type {Frame[]} */
  let frames = [];
  /** The reader's actions, each as STEP.VERB.ARGUMENTS. @type {string[]} */
  let actions = [];
  // Step n lasts from time n to n + 1. A pause is always in the middle of a step, where its messages are in flight.
  let time = 0.5, goal = 0.5, drawn = -1, playing = false, lastTick = 0, loads = 0;
  // The buttons act on the node that the reader chose. Until then, chosen is 0, and they act on the latest leader.
  let chosen = 0, selected = 1;
  const leaderOf = (/** @type {RaftNode[]} */ nodes) => nodes.filter((n) => n.role === "leader").sort((a, b) => b.term - a.term).at(0);
  const step = () => Math.floor(time), atEnd = () => step() >= frames.length - 1;
  const stepOf = (/** @type {string} */ action) => parseInt(action, 10);
  const scenes = () => answer.lessons.flatMap((l) => l.scenes);
  const nextScene = () => actions.length > 0 ? undefined : scenes()[scenes().findIndex((s) => s.id === answer.scene) + 1];
  const view = new ClusterView(byID("cluster"), {
    select(id) { chosen = id; draw(); },
    drop(id) { act(`drop.${id}`); },
  });

  /** @param {string} scene @param {string[]} wanted @param {number} at @returns {Promise<boolean>} */
  async function load(scene, wanted, at) {
    const number = ++loads;
    /** @type {Answer} */
    const got = await ask(new URLSearchParams({ scene, do: wanted.join("_") }).toString())
      .catch((e) => ({ ...answer, frames: undefined, error: `Cannot load the lesson: ${e.message}` }));
    if (number !== loads) return false;
    if (!got.frames && frames.length === 0 && (scene || wanted.length > 0)) await load("", [], 0);
    setText("problem", got.error ?? "");
    if (!got.frames) return false;
    const changed = got.scene !== answer.scene;
    [answer, frames, actions] = [got, got.frames, wanted];
    if (changed) drawScene();
    seek(at);
    return true;
  }

  function loadAddress() {
    const query = new URLSearchParams(location.hash.slice(1));
    load(query.get("scene") ?? "", (query.get("do") ?? "").split("_").filter(Boolean), Math.floor(Number(query.get("step"))) || 0);
  }

  let saving = 0;
  /** Browsers limit how often the address may change, so a drag of the slider changes it once. */
  function saveAddress() {
    clearTimeout(saving);
    const from = location.hash;
    const to = `#scene=${answer.scene}&step=${step()}${actions.length > 0 ? `&do=${actions.join("_")}` : ""}`;
    saving = setTimeout(() => location.hash === from && history.replaceState(null, "", to), 100);
  }

  /** Adds an action at the current step, and discards later ones. @param {string} action */
  function act(action) {
    const now = step();
    load(answer.scene ?? "", [...actions.filter((a) => stepOf(a) <= now), `${now}.${action}`], now);
  }

  /** Pauses at a step. @param {number} to */
  function seek(to) {
    playing = false;
    time = goal = Math.max(0, Math.min(to, frames.length - 1)) + 0.5;
    draw();
    saveAddress();
  }

  /** Animates up to a step. @param {number} to */
  function runTo(to) {
    goal = Math.min(to, frames.length - 1) + 0.5;
    if (playing) return;
    [playing, lastTick] = [true, performance.now()];
    draw();
    requestAnimationFrame(tick);
  }

  function tick() {
    if (!playing) return;
    const now = performance.now(), frame = frames[step()];
    const idle = !frame.events && !(frame.messages ?? []).some((m) => m.kind !== "heartbeat");
    time += Math.min(now - lastTick, 100) / Number(input("speed").value) * (idle ? 2.5 : 1);
    lastTick = now;
    if (time >= goal) return seek(Math.floor(goal));
    if (step() !== drawn) draw();
    view.move(matchMedia("(prefers-reduced-motion)").matches ? step() + 0.5 : time);
    requestAnimationFrame(tick);
  }

  /** Plays up to the next explanation, pauses, or moves on from the end. */
  function play() {
    const next = frames.findIndex((f, i) => i > step() && f.say);
    if (playing) seek(step());
    else if (!atEnd()) runTo(next < 0 ? frames.length : next);
    else if (nextScene()) location.hash = `scene=${nextScene()?.id}`;
    else seek(0);
  }

  function drawScene() {
    const lesson = answer.lessons.find((l) => l.scenes.some((s) => s.id === answer.scene));
    const scene = lesson?.scenes.find((s) => s.id === answer.scene);
    if (!lesson || !scene) return;
    const focused = document.activeElement?.closest("nav");
    const link = (/** @type {Scene} */ to, /** @type {string} */ text, /** @type {boolean} */ current) =>
      html("a", { href: `#scene=${to.id}`, ...(current && { "aria-current": "true" }) }, text);
    byID("lessons").replaceChildren(...answer.lessons.map((l, i) => link(l.scenes[0], `${i + 1}. ${l.title}`, l === lesson)));
    byID("scenes").replaceChildren(...lesson.scenes.map((s) => link(s, s.title, s === scene)));
    for (const current of document.querySelectorAll("nav [aria-current]")) {
      const a = /** @type {HTMLElement} */ (current);
      a.parentElement?.scrollTo(a.offsetLeft - 60, 0);
      if (a.parentElement === focused) a.focus();
    }
    document.title = `${scene.title} · Learn Raft`;
    byID("sources").replaceChildren("Read ",
      html("a", { href: scene.thesis ? thesis : paper }, `${scene.paper} of ${scene.thesis ? "the dissertation" : "the Raft paper"}`),
      ". The code: ", ...scene.code.flatMap((code, i) => {
        const [file, name] = code.split(":");
        return [i > 0 ? ", " : "", html("a", { href: `${repository}${file}#:~:text=${name}(` }, html("code", {}, name))];
      }), ".", scene.heldTimers ? " This story holds the election timers, and chooses the candidates itself." : "");
    for (const id of ["node", "peer"]) {
      byID(id).replaceChildren(...frames[0].nodes.map((n) => html("option", { value: n.id }, `node ${n.id}`)));
    }
    chosen = 0;
  }

  function draw() {
    const frame = frames[drawn = step()], past = frames.slice(0, drawn + 1);
    selected = chosen || (past.flatMap((f) => leaderOf(f.nodes) ?? []).pop()?.id ?? 1);
    view.draw(frame, selected);
    view.move(time);
    const acted = actions.length > 0 && stepOf(actions[0]) <= drawn;
    setText("say", acted ? "You have taken over, so the story has stopped and all election timers run. " +
      "Play to see what the cluster does, or restart to return to the story." : past.filter((f) => f.say).pop()?.say ?? "");
    byID("say").classList.toggle("past", !acted && !frame.say);
    setText("play", playing ? "Pause" : atEnd() ? (nextScene() ? "Next scene" : "Replay") : drawn > 0 ? "Continue" : "Play");
    setText("position", `step ${drawn} of ${frames.length - 1}`);
    Object.assign(input("step"), { max: frames.length - 1, value: drawn });

    const node = frame.nodes[selected - 1];
    input("node").value = String(selected);
    if (input("peer").value === String(selected)) input("peer").value = String(selected % frame.nodes.length + 1);
    setText("crash", node.role === "down" ? "Start" : "Crash");
    setText("slow", node.fault ? "Fast disk" : "Slow disk");

    setText("checks", `${count(frame.checks)} checks so far`);
    setText("violation", frame.violation ? `The checker stopped the simulation: ${frame.violation}.` : "");
    byID("properties").replaceChildren(...answer.properties.map((p) => {
      const violated = p.name === frame.violated;
      return html("li", { class: violated ? "violated" : "" },
        html("b", {}, `${p.name} `, html("span", {}, violated ? "violated" : "holds")), p.text);
    }));
    const hadFocus = byID("messages").contains(document.activeElement);
    byID("messages").replaceChildren(...(frame.messages ?? []).map((m) => {
      const drop = html("button", { type: "button", "aria-disabled": String(m.lost ?? false) }, m.lost ? "Lost" : "Drop");
      drop.onclick = () => m.lost || act(`drop.${m.id}`);
      return html("li", {}, drop, `${m.from} → ${m.to} ${m.text}`);
    }));
    if (hadFocus) (byID("messages").querySelector("button") ?? byID("play")).focus();
    byID("events").replaceChildren(...past.flatMap((f, i) => (f.events ?? []).map((text) =>
      html("li", { class: i === drawn ? "" : "quiet" }, `Step ${i}: ${text}`))).slice(-8).reverse());
  }

  /** @type {Record<string, (node: RaftNode, nodes: RaftNode[]) => void>} */
  const buttons = {
    play,
    back: () => seek(step() - 1),
    forward: () => runTo(Math.floor(playing ? Math.min(goal, time + 1) : time) + 1),
    restart: () => load(answer.scene ?? "", [], 0),
    write: (node, nodes) => act(`write.${(leaderOf(nodes) ?? node).id}`),
    crash: (node) => act(`${node.role === "down" ? "restart" : "crash"}.${node.id}`),
    timeout: (node) => act(`timeout.${node.id}`),
    slow: (node) => act(`${node.fault ? "fast" : "slow"}.${node.id}`),
    isolate: (node) => act(`isolate.${node.id}`),
    cut: (node) => act(`cut.${node.id}.${input("peer").value}`),
    heal: () => act("heal"),
  };
  for (const [id, press] of Object.entries(buttons)) {
    byID(id).onclick = () => {
      if (id === "crash" || id === "slow") chosen = selected; // so that the same button undoes the fault
      if (id === "restart") chosen = 0;
      if (frames.length > 0) press(frames[step()].nodes[selected - 1], frames[step()].nodes);
    };
  }
  input("step").oninput = () => frames.length > 0 && seek(Number(input("step").value));
  input("node").onchange = () => { chosen = Number(input("node").value); draw(); };
  document.addEventListener("keydown", (e) => {
    const id = { " ": "play", ArrowLeft: "back", ArrowRight: "forward" }[e.key];
    const own = /** @type {Element} */ (e.target).closest(e.key === " " ? "button, select, [role=button]" : "input, select");
    if (!id || own || e.altKey || e.ctrlKey || e.metaKey) return;
    e.preventDefault();
    byID(id).click();
  });
  window.addEventListener("hashchange", loadAddress);
  loadAddress();
}

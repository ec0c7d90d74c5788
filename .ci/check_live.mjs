// Uses the live page and the lessons in a browser, as a reader would. It fails on a wrong result, an error in the console,
// a request to another origin, a page that scrolls sideways, and a violation of axe-core's rules.
//
//	node check_live.mjs BROWSER RAFTMARK LESSONS_DIR [cluster|bench|served|wasm ...]
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import axe from "axe-core";
import { chromium } from "playwright-core";

const [browserPath, raftmark, lessonsDir, ...wanted] = process.argv.slice(2);
const shots = process.env.PAGE_SHOTS;
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "check-live-"));
const browser = await chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"] });

// serve runs raftmark, and passes use the address that it prints, and its exit.
async function serve(args, use) {
  const child = spawn(path.resolve(raftmark), args, { cwd: scratch, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  try {
    let output = "";
    await use(await new Promise((resolve, reject) => {
      child.stdout.on("data", (text) => {
        const found = /^(?:live page|lessons): (\S+)\n/m.exec(output += text);
        if (found) resolve(found[1]);
      });
      exited.then(() => reject(new Error(`raftmark exited early: ${output}`)));
    }), exited);
  } finally {
    child.kill("SIGINT");
    await exited;
  }
}

async function visit(url, use) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(180_000);
  const page = await context.newPage(), errors = [];
  page.on("console", (m) => m.type() === "error" && errors.push(m.text()));
  page.on("pageerror", (e) => errors.push(e.message));
  page.on("request", (r) => /^(file|data|blob):/.test(r.url()) || new URL(r.url()).origin === new URL(url).origin || errors.push(r.url()));
  page.on("dialog", (d) => d.accept());
  await page.goto(url);
  await use(page);
  assert.deepEqual(errors, []);
  await context.close();
}

async function look(page, name) {
  await page.evaluate(axe.source);
  for (const width of [390, 1280]) {
    for (const colorScheme of ["dark", "light"]) {
      const where = `${name}-${width}-${colorScheme}`;
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      if (shots) await page.screenshot({ path: path.join(shots, `${where}.png`), fullPage: true });
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${where} scrolls sideways`);
      const { violations } = await page.evaluate(() => window.axe.run(document, { resultTypes: ["violations"] }));
      assert.deepEqual(violations.map((v) => `${where}: ${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`), []);
    }
  }
}

const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const press = (page, name) => page.getByRole("button", { name, exact: true }).press("Enter");

async function cluster(page) {
  await shows(page, "#leader", "node");
  await shows(page, "#p99", "s");
  const old = await page.locator("#leader").innerText();
  await page.getByRole("button", { name: "Kill leader" }).click();
  await shows(page, "#faults tr", /kill node \d \(leader\)node \d, term \d+[\d.]+ m?s$/);
  const [, fault, , outage] = await page.locator("#faults tr td").allInnerTexts();
  assert.ok(parseFloat(outage) * (outage.endsWith("ms") ? 1 : 1000) > 50, `an election cannot take only ${outage}`);
  console.log(`leader: ${old}; ${fault}: outage ${outage}`);
  await page.waitForFunction(() => !document.querySelector(".log.absent"));
  await shows(page, "#diagnosis li", /cause/);
  await look(page, "cluster");
  for (const [button, state] of [["Pause", "paused"], ["Isolate", "isolated"], ["Slow disk", "slow disk"]]) {
    await page.locator("[data-node='1']").press("Enter");
    await press(page, button);
    await shows(page, ".log p", new RegExp(`^Node 1.*${state}`));
    await press(page, "Heal all");
    await page.locator(".log p", { hasText: state }).waitFor({ state: "detached" });
    await page.locator("#target").selectOption("leader");
  }
  await press(page, "Add node");
  await shows(page, ".log p", "Node 4follower");
  await page.locator("#rate").fill("1");
  await shows(page, ".track:not(.bars) .entry", /\d/);
  if (shots) await page.screenshot({ path: path.join(shots, "cluster-entries.png") });
  await page.locator("#target").selectOption("node 4");
  await press(page, "Remove");
  await page.locator(".log", { hasText: "Node 4" }).waitFor({ state: "detached" });
  assert.equal(await page.locator("#refusal").innerText(), "");
}

async function bench(page, exited) {
  await shows(page, "#throughput", /[1-9].*\/s/);
  await shows(page, "#faults td", "leader-kill");
  assert.ok(await page.locator("#controls").isHidden());
  await shows(page, "#status", "Finished");
  await exited;
  await look(page, "bench");
  const [report] = await Promise.all([page.waitForEvent("popup"), page.getByRole("link", { name: "Open the report" }).click()]);
  await shows(report, "h1", /\w/);
}

async function lessons(page, name) {
  const at = (step) => shows(page, "#position", `step ${step} of`);
  await at(0);
  await page.keyboard.press("ArrowRight");
  await at(1);
  await page.keyboard.press("ArrowLeft");
  await at(0);
  await page.keyboard.press("Space");
  await shows(page, "#say", "A client sends x=1");
  await page.getByRole("button", { name: "Drop" }).first().press("Enter");
  await shows(page, "#events", "drops");
  await page.locator("[data-node='2']").press("Enter");
  await press(page, "Crash");
  await page.waitForURL(/do=1\.drop\.\d+_1\.crash\.2$/);
  const state = await page.locator("#cluster").textContent();
  await page.reload();
  await shows(page, ".log p", "Node 2down");
  assert.equal(await page.locator("#cluster").textContent(), state, "the address restores the state");
  await press(page, "Restart");
  await at(0);

  await page.locator("#speed").selectOption("fast");
  await page.locator("#speed option:checked").evaluate((option) => { option.value = "10"; });
  const endings = [];
  for (let label = ""; label !== "Replay";) {
    await page.locator("#play").press("Enter");
    await shows(page, "#play", /Continue|Next scene|Replay/);
    if ((label = await page.locator("#play").innerText()) === "Continue") continue;
    const title = await page.title(), violated = await page.locator("#properties .violated b").allInnerTexts();
    assert.deepEqual(violated, title.includes("direct switch") ? ["Election Safety violated"] : [], title);
    endings.push(await page.locator("main").textContent());
    if (label === "Replay") break;
    await page.locator("#play").press("Enter");
    await at(0);
  }
  console.log(`${name}: played ${endings.length} scenes`);
  return endings;
}

const endings = {};
const checks = {
  cluster: () => serve(["cluster", "up", "--live"], (url) => visit(url, cluster)),
  bench: () => serve(["bench", "quick", "--live", "--quiet", "--runs", "1", "--trials", "2", "-L", "allow_volatile=true"],
    (url, exited) => visit(url, (page) => bench(page, exited))),
  served: () => serve(["learn"], (url) => visit(url, async (page) => {
    endings.served = await lessons(page, "served");
    for (const [scene, step] of [["figure-7", 6], ["direct-switch", 5]]) {
      await page.goto(`${url}#scene=${scene}&step=${step}`);
      await shows(page, "#position", `step ${step} of`);
      await look(page, scene);
    }
  })),
  wasm: () => visit(pathToFileURL(path.join(lessonsDir, "index.html")).href, async (page) => {
    endings.wasm = await lessons(page, "wasm");
    if (endings.served) assert.deepEqual(endings.wasm, endings.served);
  }),
};
for (const name of wanted.length > 0 ? wanted : Object.keys(checks)) {
  await checks[name]().then(() => console.log(`ok   ${name}`), (e) => {
    console.log(`FAIL ${name}: ${e.stack}`);
    process.exitCode = 1;
  });
}
await browser.close();
fs.rmSync(scratch, { recursive: true, force: true });

// The server renders every page. This script sends forms, opens dialogs, searches people, copies ids, shows local times and watches the session.
"use strict";

const two = (number) => String(number).padStart(2, "0");
const local = (time) => `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}T${two(time.getHours())}:${two(time.getMinutes())}`;
const zones = new Intl.DateTimeFormat("en", { timeZoneName: "short" });

function showLocalTimes(part) {
  for (const element of part.querySelectorAll("time[datetime]")) {
    const time = new Date(element.dateTime);
    const zone = zones.formatToParts(time).find((one) => one.type === "timeZoneName").value;
    const [day, clock] = local(time).split("T");
    const styles = { clock: element.nextSibling ? clock : `${clock} ${zone}`, seconds: `${day} ${clock}:${two(time.getSeconds())} ${zone}` };
    element.textContent = styles[element.className] ?? `${day} ${clock} ${zone}`;
    element.title = element.dateTime;
  }
}

async function copy(button) {
  const code = button.parentElement.querySelector("code");
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.classList.add("copied");
    setTimeout(() => button.classList.remove("copied"), 1500);
  } catch {
    getSelection().selectAllChildren(code);
  }
}

// Forms

const edited = new Set();
const previews = new Map(); // From each element that shows a preview to its form.
const largestFile = 65536;

async function valuesOf(form) {
  const values = new URLSearchParams();
  for (const [name, value] of new FormData(form)) {
    if (value instanceof File && value.size > largestFile) throw new Error(`${value.name} is larger than 64 KiB. Choose another file.`);
    values.append(name, value instanceof File ? await value.text() : value);
  }
  return values;
}

// Confirm has no values of its own. It sends the previewed form as the screen shows it, and the server compares that with the preview.
async function send(form, button) {
  if (form.ariaBusy === "true") return;
  const result = form.classList.contains("single") ? document.getElementById("messages") : form.nextElementSibling;
  form.ariaBusy = "true";
  result.replaceChildren();
  previews.delete(result);
  try {
    const address = button?.getAttribute("formaction") ?? form.getAttribute("action");
    const values = String(await valuesOf(form));
    const body = new URLSearchParams(values);
    if (button?.name) body.append(button.name, button.value);
    const response = await fetch(address, { method: "POST", body });
    const next = response.headers.get("Console-Location");
    if (next) {
      edited.clear();
      if (next === location.href.split("#")[0]) location.reload();
      else location.assign(next);
      return;
    }
    if (!response.headers.has("Console-Fragment")) throw new Error(`A proxy answered with status ${response.status}. Try again.`);
    if (response.status !== 401) isActive();
    const isPreview = response.headers.get("Console-Fragment") === "preview";
    if (response.ok && !isPreview) edited.delete(form);
    const answer = await response.text();
    if (isPreview && values !== String(await valuesOf(form))) throw new Error("Nothing is saved yet. You have edited the form meanwhile, so send it again.");
    if (isPreview) previews.set(result, form);
    result.innerHTML = answer;
    showLocalTimes(result);
  } catch (failure) {
    const text = failure instanceof TypeError ? "The console does not answer. Your input is still here. Try again." : failure.message;
    result.replaceChildren(Object.assign(document.createElement("div"), { className: "notice bad", textContent: text }));
  }
  form.ariaBusy = "false";
  result.scrollIntoView({ block: "nearest" });
}

document.addEventListener("submit", (event) => {
  const form = event.target;
  if (form.getAttribute("method") !== "post") return;
  event.preventDefault();
  send(form, event.submitter);
});

document.addEventListener("click", ({ target }) => {
  if (target.matches(".opens")) target.nextElementSibling.showModal();
  if (target.matches(".closes")) target.closest("dialog").close();
  if (target.matches(".confirms")) send(previews.get(target.closest(".result, #messages")), target);
  if (target.matches(".copy")) copy(target);
  if (!target.closest(".regions")) document.querySelector(".regions")?.removeAttribute("open");
  if (target.matches(".expands")) target.ariaExpanded = String(!target.closest("tr").nextElementSibling.toggleAttribute("hidden"));
  if (target.id === "stay") stay();
});

document.addEventListener("close", ({ target }) => target.querySelectorAll("form").forEach((form) => edited.delete(form)), true);

document.addEventListener("input", ({ target }) => {
  if (target.type === "datetime-local") target.nextElementSibling.value = target.value && new Date(target.value).toISOString();
  if (target.matches("textarea")) edited.add(target.form);
  for (const [result, form] of previews) {
    if (form === target.form) result.replaceChildren();
  }
  if (idleSeconds && Date.now() - lastRequest > 30000) stay();
});

addEventListener("beforeunload", (event) => edited.size > 0 && event.preventDefault());

// The search for users and roles. Those that are chosen stay in the list.
async function findPeople(search) {
  const text = search.value;
  const list = search.parentElement.querySelector(".checks");
  const response = await fetch(`${search.dataset.finds}&text=${encodeURIComponent(text)}`).catch(() => null);
  const found = response?.headers.has("Console-Fragment") ? await response.text() : '<p class="muted">The search failed. Load the page again.</p>';
  if (search.value !== text) return;
  const chosen = [...list.querySelectorAll(":checked")];
  list.innerHTML = found;
  for (const input of list.querySelectorAll("input")) {
    if (chosen.some((one) => one.value === input.value)) input.parentElement.remove();
  }
  list.prepend(...chosen.map((input) => input.parentElement));
  list.ariaBusy = "false";
}

for (const search of document.querySelectorAll("[data-finds]")) {
  let pause;
  search.addEventListener("keydown", (event) => event.key === "Enter" && event.preventDefault());
  search.addEventListener("input", () => {
    search.parentElement.querySelector(".checks").ariaBusy = "true";
    clearTimeout(pause);
    pause = setTimeout(findPeople, 150, search);
  });
}

// A radio button can't be cleared, so a typed grantee clears the chosen one.
for (const typed of document.querySelectorAll("input[name=grantee]")) {
  typed.addEventListener("input", () => typed.form.querySelectorAll("input[name=principal]").forEach((choice) => (choice.checked = false)));
}

// The policy editor's line numbers
for (const area of document.querySelectorAll(".editor textarea")) {
  const numbers = area.previousElementSibling;
  const follow = () => {
    numbers.dataset.lines = area.value.split("\n").map((_, index) => index + 1).join("\n");
    numbers.scrollTop = area.scrollTop;
  };
  area.addEventListener("input", follow);
  area.addEventListener("scroll", follow);
  follow();
}

// The session

const idleSeconds = Number(document.body.dataset.idle);
let lastRequest, warning;

function isActive() {
  if (!idleSeconds) return;
  const idle = document.getElementById("idle");
  lastRequest = Date.now();
  idle.hidden = true;
  clearTimeout(warning);
  warning = setTimeout(() => (idle.hidden = false), (idleSeconds - 120) * 1000);
}

async function stay() {
  isActive();
  const response = await fetch("stay", { method: "POST" }).catch(() => null);
  if (response?.status === 401) document.getElementById("messages").innerHTML = await response.text();
}

// A page that waits for something is loaded again when that has changed. These requests do not extend the session.
async function watch(state) {
  const response = await fetch(location.href, { headers: { "Console-Watch": "1" } }).catch(() => null);
  if (response?.status === 401) return;
  if (response?.ok && (await response.text()) !== state && edited.size === 0 && !document.querySelector("dialog[open]")) location.reload();
  else setTimeout(watch, 1500, state);
}

showLocalTimes(document);
isActive();
for (const input of document.querySelectorAll('[type="datetime-local"]')) {
  if (input.nextElementSibling.value) input.value = local(new Date(input.nextElementSibling.value));
}
const watched = document.querySelector("main").dataset.watch;
if (watched) setTimeout(watch, 500, watched);

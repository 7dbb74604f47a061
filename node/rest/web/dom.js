// dom.js: elements and dialogs. A string always becomes a text node, never markup, so names and
// query texts of the database cannot inject anything.

// Control characters, and those that turn the direction of text, could disguise a name or a statement.
const DISGUISING = /[\0-\x08\v\f\x0e-\x1f\x7f\u202a-\u202e\u2066-\u2069]/g;
const visible = (child) => (typeof child !== "string" ? child
  : child.replace(DISGUISING, (character) => `<U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}>`));

// el("td.number", {title: "…", onclick}, "text", child). Null and false are left out.
export function el(selector, ...rest) {
  const [tag, ...classes] = selector.split(".");
  const node = document.createElement(tag);
  node.classList.add(...classes.filter(Boolean));
  const attributes = rest[0]?.constructor === Object ? rest.shift() : {};
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") node.addEventListener(name.slice(2), value);
    else if (value != null && value !== false) node.setAttribute(name, value);
  }
  node.append(...rest.flat(Infinity).filter((child) => child != null && child !== false).map(visible));
  return node;
}

export const $ = (selector) => document.querySelector(selector);

// Replaces the children of `parent`. The keyboard's focus stays on the control with the same data-key.
export function replaceKeepingFocus(parent, ...children) {
  const key = parent.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
  const scrolled = parent.firstElementChild?.scrollLeft;
  parent.replaceChildren(...children.flat().filter(Boolean));
  if (scrolled) parent.firstElementChild.scrollLeft = scrolled;
  if (key !== undefined) {
    const same = [...parent.querySelectorAll("[data-key]")].find((control) => control.dataset.key === key);
    (same ?? $("main")).focus({preventScroll: true});
  }
}

// Text in `backquotes` of a message becomes code.
export const withCode = (text) => text.split("`").map((part, i) => (i % 2 ? el("code", part) : part));

export const errorBox = (error) =>
  el("div.error", el("strong", error.message),
     [error.details, error.hint].filter(Boolean).map((text) => el("p.muted", withCode(text))));

// A line breaks between the words of a command, and not after the dashes of an option.
export const commandBox = (command) => el("pre", command.split(/(--\S+)/).map((part, i) => (i % 2 ? el("span.option", part) : part)));

export const facts = (pairs) =>
  el("dl", pairs.filter(([, value]) => value != null).map(([name, value]) => [el("dt", name), el("dd", value)]));

// Opens a modal dialog. Its Close button has the focus, so Enter alone changes nothing.
export function openDialog(title, content, buttons = []) {
  const opener = document.activeElement;
  const close = el("button.close", {autofocus: "", onclick: () => dialog.close()}, "Close");
  const dialog = el("dialog.card", {"aria-label": title}, el("h2", title), content, el("div.buttons", close, buttons));
  dialog.addEventListener("close", () => {
    dialog.remove();
    const same = [...document.querySelectorAll("[data-key]")].find((node) => node.dataset.key === opener?.dataset.key);
    if (!$("dialog[open]")) (opener?.isConnected ? opener : same)?.focus();
  });
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

// Asks before an action, and shows the command that does the same. `check` and `run` resolve to a
// sentence for the operator. The action cannot be confirmed until `check` has passed.
export async function confirmAction({title, explanation, command, verb, check, run}) {
  const outcome = el("div.outcome", {role: "status"});
  const go = el("button.primary", {disabled: "", onclick: confirm}, verb);
  const dialog = openDialog(title, [el("p", explanation), el("h3", "The equivalent command"), commandBox(command), outcome], go);
  const close = dialog.querySelector(".close");

  async function attempt(step, waiting) {
    outcome.replaceChildren(el("p.muted", waiting));
    try {
      outcome.replaceChildren(el("p", await step()));
      return true;
    } catch (error) {
      outcome.replaceChildren(errorBox(error));
      return false;
    }
  }

  async function confirm() {
    close.textContent = "Close";
    close.focus();
    go.remove();
    await attempt(run, "Working…");
    document.dispatchEvent(new Event("changed"));
  }

  close.textContent = "Cancel";
  go.disabled = check !== undefined && !(await attempt(check, "Checking…"));
}

// format.js: values as an operator reads them. Callers deal with null.
import {el} from "./dom.js";

const digits = (value, most) => Number(value).toLocaleString("en-US", {maximumFractionDigits: most});

export const number = (value) => digits(value, Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2);
export const percent = (value) => `${digits(value, value >= 10 ? 0 : 1)}%`;

export function bytes(value) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.max(Math.floor(Math.log2(value) / 10), 0), units.length - 1);
  return `${number(value / 1024 ** power)} ${units[power]}`;
}

export function seconds(value) {
  if (value < 1) return `${number(Math.max(value, 0) * 1000)} ms`;
  if (value < 100) return `${digits(value, value < 10 ? 1 : 0)} s`;
  if (value < 6000) return `${digits(value / 60, 0)} min`;
  return value < 172800 ? `${digits(value / 3600, 1)} h` : `${digits(value / 86400, 0)} days`;
}

export const milliseconds = (value) => seconds(value / 1000);

// Of a timestamptz in UTC, or a date.
export const toDate = (text) => new Date(text.length > 10 ? text.replace(" ", "T").replace(/\+00$/, "Z") : `${text}T00:00`);
export const clock = (date) => new Date(date).toLocaleTimeString("en-GB");
export const day = (date) => new Date(date).toLocaleDateString("en-GB", {day: "numeric", month: "short"});

// In the browser's time zone, and with the day unless it is today.
export function time(text) {
  const date = toDate(text);
  const isToday = date.toDateString() === new Date().toDateString();
  return el("time", {title: text}, isToday ? clock(date) : `${day(date)} ${clock(date).slice(0, 5)}`);
}

const TONES = {
  good: ["healthy", "completed", "active", "clean"],
  warn: ["degraded", "idle in transaction", "cancelled", "rewritten", "repair", "repairing"],
  bad: ["unhealthy", "failed", "idle in transaction (aborted)", "unrepaired"],
};

const toneOf = (word) => Object.keys(TONES).find((tone) => TONES[tone].includes(word)) ?? "";
export const status = (word) => el(`span.status.${toneOf(word)}`, word.replace("_", " "));

// A bar for a percentage, which takes a warning's colour from `warn` on and an alarm's from `bad` on.
export const meter = (warn = Infinity, bad = Infinity) => (value) => {
  const bar = el("i");
  bar.style.width = `${Math.min(value, 100)}%`;
  return el(`span.meter.${value >= bad ? "bad" : value >= warn ? "warn" : ""}`, el("span", bar), el("span", percent(value)));
};

export const shellWord = (text) => (/^[\w.:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

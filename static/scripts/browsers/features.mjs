/**
 * Finds what a script, style sheet or page uses and one of the oldest browsers lacks, by MDN's
 * compatibility data. It goes by names, without types: a member counts if no older interface has
 * one of that name. So it misses new options and overloads, and trusts partial support.
 */

import { createRequire } from "node:module";

import { parse } from "acorn";
import { simple } from "acorn-walk";
import { transform } from "esbuild";
import { DomUtils, parseDocument } from "htmlparser2";
import { parse as parseStyles } from "postcss";

import { OLDEST, TARGETS } from "./oldest.mjs";

/** @typedef {import("@mdn/browser-compat-data").Identifier} Entry */
/** @typedef {(feature: string, lacking: string, near: string) => void} Report */

/** @type {(name: string) => import("@mdn/browser-compat-data").CompatData} */
const load = createRequire(import.meta.url);
const { api, css, html, javascript } = load("@mdn/browser-compat-data");
const BROWSERS = /** @type {const} */ ([
  ["chrome_android", OLDEST.chrome],
  ["firefox", OLDEST.firefox],
  ["safari_ios", OLDEST.safari],
]);

/** What the browsers that lack a feature need; "" if none does. @param {Entry | undefined} entry */
function needs(entry, prefixed = false) {
  const support = entry?.["__compat"]?.support;
  if (!support) return "";
  return BROWSERS.flatMap(([browser, oldest]) => {
    const versions = [support[browser] ?? []]
      .flat()
      .filter((one) => one.version_added && !one.flags && !one.alternative_name)
      .filter((one) => (prefixed || !one.prefix) && !(Number(one.version_removed) <= oldest))
      .map((one) => Number(String(one.version_added).replace("≤", "")) || Infinity);
    const first = Math.min(...versions);
    return first <= oldest ? [] : `${browser} ${first === Infinity ? "never" : first}`;
  }).join(", ");
}

/** @type {(entry: Record<string, Entry> | undefined) => [string, Entry][]} */
const inside = (entry) => Object.entries(entry ?? {}).filter(([name]) => name !== "__compat");

/** By name, what is needed; "" if any entry of that name is old. @param {[string, Entry][]} all */
function byName(all) {
  /** @type {Map<string, string>} */
  const found = new Map();
  for (const [name, entry] of all) if (found.get(name) !== "") found.set(name, needs(entry));
  return found;
}

const builtins = inside(javascript["builtins"]);
const owners = new Map([...inside(api), ...builtins]);
const GLOBALS = byName([...owners, ...inside(api["Window"])]);
// The minifier gives this name to a variable of any script that is large enough.
GLOBALS.delete("ML");
// A new interface shows where it is obtained. The names of its members would only be false alarms.
const METHODS = byName(
  [...owners].flatMap(([name, one]) => (!needs(one) || name.startsWith("HTML") ? inside(one) : [])),
);
// Too many objects have members of their own by these names.
for (const name of "browser drop getPublicKey isValid role share show take".split(" "))
  METHODS.delete(name);
const OF_ELEMENTS = byName(["Element", "HTMLElement", "ShadowRoot"].flatMap((n) => inside(api[n])));
const FUNCTIONS = byName(
  ["color", "image", "gradient", "basic-shape"]
    .flatMap((type) => inside(css["types"]?.[type]))
    .concat(inside(css["types"])),
);
const lengths = css["types"]?.["length"];

/** @type {(text: string, pattern: RegExp) => string[]} */
const all = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1] ?? "");

/** The last name in `a` or `a.b`. @type {(node: import("acorn").AnyNode) => string} */
function nameOf(node) {
  if (node.type === "MemberExpression" && !node.computed) return nameOf(node.property);
  return node.type === "Identifier" ? node.name : "";
}

/** @type {(text: string, report: Report) => void} */
function scanSelector(text, report) {
  for (const name of all(text, /:([a-z][a-z-]+)/g)) {
    report(`:${name}`, needs(css["selectors"]?.[name]), text);
  }
}

/** @type {(source: string, report: Report, loader?: "js" | "ts" | "tsx") => Promise<void>} */
async function scanScript(source, report, loader = "js") {
  /** Local names become short, so that none looks like a global. @param {string[]} target */
  const compile = (target) =>
    transform(source, {
      target,
      loader,
      format: "esm",
      minifyIdentifiers: true,
      supported: { "regexp-unicode-property-escapes": true },
    });
  const [{ code }, lowered] = await Promise.all([compile(["esnext"]), compile(TARGETS)]);
  if (loader === "js" && code !== lowered.code) {
    const kept = new Set(lowered.code.split("\n"));
    report("syntax", "a compiler", code.split("\n").find((line) => !kept.has(line)) ?? "");
  }
  /** @type {(node: import("acorn").Node, feature: string, lacking?: string) => void} */
  const at = ({ end }, feature, lacking) => {
    if (lacking) report(feature, lacking, code.slice(Math.max(0, end - 60), end + 30));
  };
  /** Any text may be a pattern or a selector. @type {(node: import("acorn").Node, text: string) => void} */
  const scanText = (node, text) => {
    const patterns = javascript["regular_expressions"];
    if (/\(\?<[=!]/.test(text)) at(node, "lookbehind", needs(patterns?.["lookbehind_assertion"]));
    if (/\(\?[ims-]+:/.test(text)) at(node, "(?i:)", needs(patterns?.["modifier"]));
    if (!/\(\?:|;/.test(text)) scanSelector(text, report);
  };
  /** @param {import("acorn").CallExpression | import("acorn").NewExpression} node */
  const scanCall = ({ callee, arguments: [, flags] }) => {
    const name = nameOf(callee);
    if (name === "RegExp" && flags?.type === "Literal" && String(flags.value).includes("v")) {
      at(flags, "/v", needs(owners.get("RegExp")?.["unicodeSets"]));
    }
    if (callee.type !== "MemberExpression") return;
    if (!ofOwner(callee)) at(callee, `.${name}`, METHODS.get(name));
    const { object } = callee;
    const maker =
      object.type === "CallExpression" && nameOf(object.callee) + object.arguments.length;
    if (maker && /^(keys0|values0|entries0|matchAll1)$/.test(maker)) {
      at(callee, `Iterator.${name}`, needs(owners.get("Iterator")?.[name]));
    }
  };
  simple(parse(code, { ecmaVersion: "latest", sourceType: "module" }), {
    Identifier: (node) => at(node, node.name, GLOBALS.get(node.name)),
    Literal: (node) => scanText(node, node.regex?.pattern ?? String(node.value)),
    TemplateLiteral: (node) => node.quasis.forEach((part) => scanText(part, part.value.raw)),
    CallExpression: scanCall,
    NewExpression: scanCall,
    MemberExpression(node) {
      const [owner, name, entry] = [nameOf(node.object), nameOf(node), ofOwner(node)];
      if (/^(window|self|globalThis)$/.test(owner)) at(node, name, GLOBALS.get(name));
      else if (entry) at(node, `${owner}.${name}`, needs(entry));
      else if (OF_ELEMENTS.get(name)) at(node, `.${name}`, METHODS.get(name));
    },
    // Attributes, as h() and JSX give them.
    Property({ key }) {
      if (["is", "nonce"].includes(nameOf(key))) return;
      at(key, `[${nameOf(key)}]`, needs(html["global_attributes"]?.[nameOf(key)]));
    },
  });
}

/** The entry of `Object.hasOwn` or `navigator.locks`. @param {import("acorn").MemberExpression} node */
function ofOwner(node) {
  const owner = nameOf(node.object).replace(
    /^(navigator|document|crypto|performance|screen)$/,
    (name) => name.charAt(0).toUpperCase() + name.slice(1),
  );
  return owners.get(owner)?.[`${nameOf(node)}_static`] ?? owners.get(owner)?.[nameOf(node)];
}

/** @type {(node: import("postcss").Declaration, report: Report) => void} */
function scanDeclaration(node, report) {
  const { prop, value } = node;
  const before = node.parent?.nodes.slice(0, node.parent.index(node)) ?? [];
  /** @param {string} name */
  const follows = (name) => before.some((one) => one.type === "decl" && one.prop === name);
  // A browser keeps the last value that it understands, but takes any with var() on trust.
  if (prop.startsWith("-webkit-") || (follows(prop) && !/--/.test(prop + value))) return;
  const [property, near] = [css["properties"]?.[prop], `${prop}: ${value}`];
  const lacking = needs(property, follows(`-webkit-${prop}`));
  if (lacking) return report(prop, lacking, near);
  for (const word of needs(property) || prop === "cursor" ? [] : value.split(/[\s,]+/)) {
    report(`${prop}: ${word}`, needs(property?.[word]), near);
  }
  for (const name of all(value, /([a-z-]+)\(/g))
    report(`${name}()`, FUNCTIONS.get(name) ?? "", near);
  for (const unit of all(value, /\d([a-z]+)\b/g)) {
    const name = unit
      .replace(/^[dsl]v.+/, "viewport_percentage_units_dynamic")
      .replace(/^cq.+/, "container_query_length_units");
    report(unit, needs(lengths?.[name]), near);
  }
}

/** @type {(source: string, report: Report) => void} */
function scanStyles(source, report) {
  const sheet = parseStyles(source);
  sheet.walkAtRules("supports", (rule) => void rule.remove());
  sheet.walk((node) => {
    if (node.type === "decl") return scanDeclaration(node, report);
    if (node.type === "comment") return;
    const near = node.type === "rule" ? node.selector : node.params;
    if (node.parent?.type === "rule") report("nesting", needs(css["selectors"]?.["nesting"]), near);
    if (node.type === "rule") return scanSelector(near, report);
    const rule = css["at-rules"]?.[node.name];
    report(`@${node.name}`, needs(rule), near);
    if (node.name !== "media") return;
    for (const name of /[<>]/.test(near) ? ["range_syntax"] : all(near, /\(([a-z-]+)/g)) {
      report(`@media ${name}`, needs(rule?.[name]), near);
    }
  });
}

/** @type {(source: string, report: Report) => Promise<unknown>} */
function scanPage(source, report) {
  const scripts = [];
  for (const element of DomUtils.findAll(() => true, parseDocument(source).children)) {
    const { name, attribs } = element;
    report(`<${name}>`, needs(html["elements"]?.[name]), name);
    for (const [key, value] of Object.entries(attribs)) {
      report(
        `[${key}]`,
        needs(html["elements"]?.[name]?.[key] ?? html["global_attributes"]?.[key]),
        name,
      );
      // Alpine's expressions are no whole scripts.
      for (const called of /^(x-|[:@])/.test(key) ? all(value, /\.(\w+)\(/g) : []) {
        report(`.${called}`, METHODS.get(called) ?? "", value);
      }
    }
    if (name === "style") scanStyles(DomUtils.textContent(element), report);
    if (name === "script" && (attribs["type"] ?? "module") === "module") {
      scripts.push(scanScript(DomUtils.textContent(element), report));
    }
  }
  return Promise.all(scripts);
}

/** Each use of a feature that is too new. @param {string} path @param {string} source */
export async function tooNew(path, source) {
  /** @type {{feature: string, lacking: string, near: string}[]} */
  const uses = [];
  /** @type {Report} */
  const report = (feature, lacking, near) => {
    if (lacking) uses.push({ feature, lacking, near: near.replace(/\s+/g, " ").slice(0, 200) });
  };
  const ending = path.split(".").pop();
  if (ending === "css") scanStyles(source, report);
  else if (ending === "html" || ending === "py") await scanPage(source, report);
  else await scanScript(source, report, ending === "ts" || ending === "tsx" ? ending : "js");
  return uses;
}

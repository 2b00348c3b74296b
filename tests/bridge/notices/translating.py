"""Runs the page's translator under Node, with the voting app's words."""

import functools
import json
import subprocess
import tempfile
from pathlib import Path

import msgspec

ROOT = Path(__file__).resolve().parents[3]
LANGUAGES = sorted(path.parent.name for path in ROOT.glob("static/src/words/*/notices.ts"))

SCRIPT = """
    import { readFileSync } from "node:fs";
    import { createNoticeTranslator } from "./static/src/client/notice-translator";
    import { findNoticeWords } from "./static/src/words/notices";
    const answers = Object.entries(JSON.parse(readFileSync(0, "utf8"))).map(([language, all]) => {
      const own = require(`./examples/voting/pages/words/presenter/${language}.js`).default;
      const { translate } = createNoticeTranslator(language, own);
      const keys = { ftweb: Object.keys(findNoticeWords(language)), app: Object.keys(own) };
      return [language, { ...keys, pieces: all.map(translate) }];
    });
    console.log(JSON.stringify(Object.fromEntries(answers)));
"""
OPTIONS = {"cwd": ROOT, "capture_output": True, "encoding": "utf-8", "check": True}


@functools.cache
def build_script():
    esbuild = [ROOT / "node_modules" / ".bin" / "esbuild", "--bundle", "--platform=node"]
    return subprocess.run(esbuild, input=SCRIPT, **OPTIONS).stdout


def ask_page(wordings, languages):
    """Return by language the translated ``pieces``, and the keys of ``ftweb`` and the ``app``."""
    with tempfile.TemporaryDirectory() as folder:
        (script := Path(folder, "translate.cjs")).write_text(build_script(), "utf-8")
        asked = msgspec.json.encode(dict.fromkeys(languages, wordings)).decode()
        return json.loads(subprocess.run(["node", script], input=asked, **OPTIONS).stdout)


def write_piece(piece):
    if isinstance(piece, str):
        return piece
    if "pieces" in piece:
        return "".join(map(write_piece, piece["pieces"]))
    return f"⟦{piece['isolated']}⟧"


def translate(wordings, languages=LANGUAGES):
    """Return by language the texts of notices or choices, with what is isolated in ⟦⟧."""
    return {
        language: ["".join(map(write_piece, pieces)) for pieces in answer["pieces"]]
        for language, answer in ask_page(wordings, languages).items()
    }

"""Built-in apps: the examples, which the wheel carries, so ``ftweb run voting`` needs no files."""

from __future__ import annotations

from pathlib import Path

from ftweb.errors import AppLoadError


def built_in_apps() -> dict[str, Path]:
    """Map each app's name to its directory, in the installed package or the source tree."""
    package = Path(__file__).resolve().parents[1]
    carried = package / "_examples"
    folder = carried if carried.is_dir() else package.parent / "examples"
    return {path.parent.name: path.parent for path in sorted(folder.glob("*/app.py"))}


def find_app(given: Path) -> Path:
    """Resolve ``APP_DIR`` to a directory or, failing that, to a built-in app.

    Raises:
        AppLoadError: ``app_missing``: a bare name matches neither.
    """
    if given.is_dir() or given.name != str(given):
        return given
    apps = built_in_apps()
    if given.name in apps:
        return apps[given.name]
    if given.exists():
        return given
    raise AppLoadError(
        f"There is no directory {given} here, and no built-in app of that name. Built in: "
        f"{', '.join(apps)}.",
        code="app_missing",
    )

"""Makes and finds the virtual environment in which a native host's app runs.

ftweb's own packages come after the environment's, so that a child can import ftweb there. uv
writes its commands without their paths, so it can be copied or moved without the package index.
"""

from __future__ import annotations

import os
import shutil
import site
import sys
import sysconfig
import venv
from pathlib import Path
from typing import Final

from ftweb.app.api.loader import HERE, KEPT, SITE

PINS: Final = "requirements.lock"
"""The file that lists what is installed. It is written last."""

_SETTINGS: Final = "pyvenv.cfg"

_RELOCATABLE: Final = "relocatable = true\n"

_LINK_TO_FTWEB: Final = "zz-ftweb.pth"
"""Python reads such files by the order of their names."""


class VirtualEnvironment:
    """The paths of an environment, which need not exist."""

    def __init__(self, path: Path) -> None:
        # sysconfig drops each ".." from the paths below.
        self.path = path.resolve() if ".." in path.parts else path.absolute()
        bases = dict.fromkeys(("base", "platbase"), str(self.path))
        paths = sysconfig.get_paths("venv", vars=bases)
        self.commands, self.packages = Path(paths["scripts"]), Path(paths["purelib"])
        self.python = self.commands / ("python.exe" if sys.platform == "win32" else "python")

    @classmethod
    def of_project(cls, app_dir: Path) -> VirtualEnvironment:
        """Return the one in which a project is checked and migrated."""
        return cls(app_dir / KEPT / HERE)

    def create(self) -> None:
        """Replace whatever is at the path with an environment that has no packages.

        Raises:
            OSError: it cannot be written.
        """
        shutil.rmtree(self.path, ignore_errors=True)
        try:
            venv.create(self.path, symlinks=sys.platform != "win32")
        except ValueError as error:  # its path cannot be part of PATH
            raise OSError(0, str(error)) from None
        with (self.path / _SETTINGS).open("a", encoding="utf-8") as settings:
            settings.write(_RELOCATABLE)
        self.link_to_ftweb()

    def link_to_ftweb(self) -> None:
        """Make it usable at its present path, with this installation of ftweb."""
        (self.packages / _LINK_TO_FTWEB).write_text(self._format_link(), "ascii")

    def copy_from(self, source: VirtualEnvironment) -> None:
        """Replace whatever is at the path with a copy of a relocatable environment.

        Raises:
            OSError: it cannot be written.
        """

        def list_skipped(folder: str, names: list[str]) -> list[str]:
            here = self.path / Path(folder).relative_to(source.path)
            made = [name for name in names if (here / name).is_symlink() or (here / name).is_file()]
            return made + [PINS, SITE] * (here == self.path)

        self.create()
        shutil.copytree(source.path, self.path, ignore=list_skipped, dirs_exist_ok=True)
        shutil.copyfile(source.path / PINS, self.path / PINS)

    def is_relocatable(self) -> bool:
        """Return whether it is finished, and its commands work at any path."""
        link = self.path / SITE
        if link.is_dir() and not (link.is_symlink() or link.is_junction()):
            return False  # it was copied by a tool that follows links
        is_whole = self.read_pins() and self.python.exists() and self.packages.is_dir()
        return bool(is_whole) and _RELOCATABLE in (self.path / _SETTINGS).read_text("utf-8")

    def link_packages(self) -> None:
        """Let :func:`ftweb.app.api.loader.packages_of` find the packages of a project's."""
        if sys.platform == "win32":
            import _winapi  # a symbolic link would need a privilege

            if (self.path / SITE).is_junction():  # it has the path from before a move
                (self.path / SITE).rmdir()
            _winapi.CreateJunction(str(self.packages), str(self.path / SITE))
        elif not (self.path / SITE).is_symlink():
            (self.path / SITE).symlink_to(self.packages.relative_to(self.path))

    def read_pins(self) -> str:
        """Return what is installed; empty if this is no environment, or an unfinished one."""
        paths = self.path / _SETTINGS, self.path / PINS
        return paths[1].read_text("utf-8") if all(map(Path.is_file, paths)) else ""

    def is_usable(self) -> bool:
        """Return whether it is finished, and neither it nor ftweb has moved since."""
        link = self.packages / _LINK_TO_FTWEB
        is_whole = self.read_pins() and self.python.exists() and link.is_file()
        return bool(is_whole) and link.read_text("ascii") == self._format_link()

    def _format_link(self) -> str:
        own = [one for one in sys.path if one in (site.USER_SITE, *site.getsitepackages())]
        lines = [f"import site; site.addsitedir({one!a})\n" for one in own]
        return "".join([f"# For {os.fspath(self.path)!a}\n", *lines])

"""Serves a Django project's static files and public uploads, in place of a web server in front.

Such a server passes by the project's own guards. This one must not:

- An upload is served only from a folder that the setting :data:`PUBLIC_FOLDERS` names.
- An address below a URL pattern of the project's is left to its view, however it is spelt. A
  pattern that fits everything, as in a CMS, does not count.
- A static file is served after the project's middleware has let the request through, or where it
  has put WhiteNoise. No ``process_view`` is called, since a login page needs its styles.
- An upload has one address, with the very name that it has on disk, and is served only after all
  middleware has let the request through, also in ``process_view``. If a static folder holds it too,
  that address redirects to the other.
- The project's databases are never served. Nor is its Python, unless the app's list names it.
"""

from __future__ import annotations

import inspect
import logging
import os
import posixpath
import re
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any, Final
from urllib.parse import quote, urlsplit

from ftweb.app.disk.path_list import is_listed
from ftweb.app.disk.stand_ins import UnlistedFileError
from ftweb.app.disk.workspace import locate
from ftweb.app.web_app import MANAGE
from ftweb.errors import AppLoadError

_log = logging.getLogger(__name__)

PUBLIC_FOLDERS: Final = "FTWEB_PUBLIC_FOLDERS"
"""The setting that lists the folders of uploads which anybody may fetch."""

_ADVICE: Final = (
    "List in the settings the folders from which anybody may fetch uploads. For all of them, add: "
    f"{PUBLIC_FOLDERS} = [MEDIA_ROOT]"
)

_UPLOAD: Final = "ftweb.upload"

_FIXED_START: Final = re.compile(r"\^?((?:(?:\\\W|[^\\.^$*+?{}\[\]|()])(?![?*{]))*)(.*)", re.DOTALL)
"""Splits ``^media/reports/(?P<name>.+)`` into the text that it begins with, and the rest."""

_VARIABLE: Final = re.compile(r"\?P<\w+>|\[[^\]]*\]|\\.")
"""Finds the letters of a regular expression that do not stand for themselves."""

type _Handler = Callable[[Any], Any]


def add_middleware(settings: Any) -> None:
    """Add the middleware that serves files to a project's settings, unless they have it."""
    names = list(settings.MIDDLEWARE)
    if (static := f"{__name__}.make_static_middleware") not in names:
        own_servers = (at for at, name in enumerate(names) if name.startswith("whitenoise."))
        names.insert(next(own_servers, len(names)), static)
        settings.MIDDLEWARE = [*names, f"{__name__}.make_upload_middleware"]


def check_public_folders() -> None:
    """Raise AppLoadError unless the setting :data:`PUBLIC_FOLDERS` lists folders of uploads."""
    settings = _get_settings()
    folders = getattr(settings, PUBLIC_FOLDERS, [])
    if not isinstance(folders, list | tuple) or not all(
        isinstance(one, str | os.PathLike) for one in folders
    ):
        raise AppLoadError(f'{PUBLIC_FOLDERS} must be a list of folders, as in ["media/avatars"].')
    for name in folders:
        folder = Path(name).resolve()
        if not (settings.MEDIA_ROOT and folder.is_relative_to(Path(settings.MEDIA_ROOT).resolve())):
            raise AppLoadError(
                f"{PUBLIC_FOLDERS}: {name} is not in MEDIA_ROOT. Give its path from the project's "
                'folder, as in "media/avatars".'
            )
        if _holds_code(folder):
            raise AppLoadError(f"{PUBLIC_FOLDERS}: {name} holds the project's code.")
        is_static = _find_folder(folder / "a", _list_static_folders()) is not None
        if not (is_static or _read_prefix(settings.MEDIA_URL)):
            raise AppLoadError(f'{PUBLIC_FOLDERS} needs an address. Add: MEDIA_URL = "media/"')


def describe_unserved_uploads() -> str:
    """Return a note if uploads have an address that nothing serves, and the owner has not said."""
    settings = _get_settings()
    prefix = _read_prefix(settings.MEDIA_URL)
    if not (settings.MEDIA_ROOT and prefix) or hasattr(settings, PUBLIC_FOLDERS):
        return ""
    is_routed = _is_plain_server(_find_view(f"{prefix}a", None)) or _has_guard(f"{prefix}a", prefix)
    return "" if is_routed else f"Nothing serves the uploads at {prefix}. {_ADVICE}"


def _make_middleware(answer: _Handler) -> Callable[[_Handler], _Handler]:
    """Return Django middleware that passes a request on unless ``answer`` returns a response."""

    def make(get_response: _Handler) -> _Handler:
        def answer_read(request: Any) -> Any:
            return answer(request) if request.method in ("GET", "HEAD") else None

        def serve(request: Any) -> Any:
            return answer_read(request) or get_response(request)

        async def serve_async(request: Any) -> Any:
            return answer_read(request) or await get_response(request)

        return serve_async if inspect.iscoroutinefunction(get_response) else serve

    vars(make)["async_capable"] = True  # otherwise Django would run it in a thread under ASGI
    return make


def _answer_static(request: Any) -> Any:
    found = _find_static(request.path_info, getattr(request, "urlconf", None))
    if isinstance(found, Path):
        try:
            return _send_file(request, found)
        except UnlistedFileError:  # the terminal names its line, and visitors learn nothing
            return None
    return import_module("django.http").HttpResponseRedirect(quote(found)) if found else None


def _route_upload(request: Any) -> None:
    """Lead a request for a public upload to a view, so that each ``process_view`` is called."""
    address, urlconf = request.path_info, getattr(request, "urlconf", None)
    prefix = _read_prefix(_get_settings().MEDIA_URL)
    is_upload = prefix and address.startswith(prefix)
    file = _find_upload(address.removeprefix(prefix)) if is_upload else None
    if file is None or _has_guard(address, prefix, urlconf):
        return
    if _is_public(file):
        request.META[_UPLOAD] = file
        request.urlconf = _make_upload_urls(urlconf or _get_settings().ROOT_URLCONF)
    elif not _is_plain_server(_find_view(address, urlconf)):
        _report_refusal()


make_static_middleware = _make_middleware(_answer_static)
make_upload_middleware = _make_middleware(_route_upload)


class _UploadUrls:
    """A URLconf that leads every address to the upload, and has the project's names and pages."""

    def __init__(self, urlconf: Any) -> None:
        self._own = import_module(urlconf) if isinstance(urlconf, str) else urlconf

    @property
    def urlpatterns(self) -> list[Any]:
        own = getattr(self._own, "urlpatterns", self._own)
        return [import_module("django.urls").re_path("", _serve_upload), *own]

    def __getattr__(self, name: str) -> Any:
        return getattr(self._own, name)  # such as handler403


_make_upload_urls = cache(_UploadUrls)
"""Django keeps a resolver for each URLconf that it has seen."""


def _serve_upload(request: Any) -> Any:
    return _send_file(request, request.META[_UPLOAD])


def _is_public(upload: Path) -> bool:
    return _find_folder(upload, getattr(_get_settings(), PUBLIC_FOLDERS, [])) is not None


@cache
def _report_refusal() -> None:
    """Name, once, the line that would serve uploads, unless the owner has chosen folders."""
    if not hasattr(_get_settings(), PUBLIC_FOLDERS):
        _log.warning("An upload was asked for, and not served. %s", _ADVICE)


def _get_settings() -> Any:
    return import_module("django.conf").settings


def _send_file(request: Any, file: Path) -> Any:
    response = import_module("django.views.static").serve(request, file.name, file.parent)
    response.xframe_options_exempt = True  # as from a web server, for editors and PDF viewers
    if response.streaming and hasattr(request, "scope"):  # ASGI
        response.streaming_content = _iterate_async(response.streaming_content)
    return response


async def _iterate_async(pieces: Iterable[bytes]) -> AsyncIterator[bytes]:
    for piece in pieces:
        yield piece


def _read_prefix(url: str | None) -> str:
    """Return the path of ``STATIC_URL`` or ``MEDIA_URL``. Empty if that would be the whole site."""
    prefix = urlsplit(url or "").path
    return prefix if prefix.strip("/") else ""


# --- which file an address names ------------------------------------------------------------


def _find_static(address: str, urlconf: Any) -> Path | str:
    """Return the static file at an address. For a public upload return its own, and else ""."""
    settings = _get_settings()
    prefix = _read_prefix(settings.STATIC_URL)
    if not (prefix and address.startswith(prefix)):
        return ""
    name = address.removeprefix(prefix)
    tidied = prefix + posixpath.normpath(name.replace("\\", "/")).lstrip("/")
    if (file := _look_up_static(name)) is None or _has_guard(tidied, prefix, urlconf):
        return ""
    real = file.resolve()
    folder = _find_folder(real, _list_static_folders())
    if _is_database(real) or _is_unlisted_source(real) or (folder and _holds_code(folder)):
        return ""
    media = _find_folder(real, [settings.MEDIA_ROOT])
    if media is None or _holds_code(media):
        return file
    if folder is not None and media in folder.parents:  # a static folder among the uploads
        return file
    if not _is_public(real):
        _report_refusal()
        return ""
    if not (media_prefix := _read_prefix(settings.MEDIA_URL)):
        return file
    own = media_prefix + real.relative_to(media).as_posix()
    return "" if own == address or _has_guard(own, media_prefix, urlconf) else own


def _look_up_static(name: str) -> Path | None:
    root = _get_settings().STATIC_ROOT
    try:
        found = [import_module("django.contrib.staticfiles.finders").find(name)]
        found += [import_module("django.utils._os").safe_join(root, name)] if root else []
        return next((Path(one) for one in found if one and Path(one).is_file()), None)
    except OSError, ValueError, import_module("django.core.exceptions").SuspiciousOperation:
        return None


def _list_static_folders() -> list[Any]:
    settings, apps = _get_settings(), import_module("django.apps").apps
    listed = (one[1] if isinstance(one, list | tuple) else one for one in settings.STATICFILES_DIRS)
    of_apps = (Path(app.path, "static") for app in apps.get_app_configs())
    return [settings.STATIC_ROOT, *listed, *of_apps]


def _find_upload(name: str) -> Path | None:
    """Return the upload with exactly this name.

    A file system knows more spellings of it than a guard does: ``a//b``, ``A/B``, ``a/b.``.
    """
    if not (root := _get_settings().MEDIA_ROOT):
        return None
    file = root = Path(root).resolve()
    try:
        for part in name.split("/"):
            if part not in os.listdir(file):  # noqa: PTH208 - the names alone
                return None
            file /= part
    except OSError:
        return None
    real = file.resolve()
    is_other_name = real != file and real.is_relative_to(root)  # a link to a guarded upload
    return file if file.is_file() and not (is_other_name or _is_database(real)) else None


def _find_folder(file: Path, folders: Iterable[Any]) -> Path | None:
    """Return the innermost of the folders that holds a file, in whichever way they are spelt."""
    found = [one for one in folders if one and Path(one).is_dir()]
    return next(
        (one for one in file.parents if one.is_dir() and any(map(one.samefile, found))), None
    )


def _holds_code(folder: Path) -> bool:
    return Path(MANAGE).resolve().is_relative_to(folder.resolve())


def _is_unlisted_source(file: Path) -> bool:
    """Return whether a file is the project's own Python, and its list does not ask for it."""
    if not (file.suffix.lower().startswith(".py") and (found := locate(file))):
        return False
    workspace, name = found
    # Packages are in site-packages in a tab, and beside the app on a native host.
    return not is_listed(name, [*workspace.listed_paths, "site-packages", ".."])


def _is_database(file: Path) -> bool:
    names = (str(one.get("NAME") or "") for one in _get_settings().DATABASES.values())
    endings = ("", "-journal", "-shm", "-wal")
    paths = (Path(name + ending) for name in names for ending in endings)
    return any(path.is_file() and file.samefile(path) for path in paths)


# --- which addresses the project's views are for --------------------------------------------


def _has_guard(address: str, prefix: str, urlconf: Any = None) -> bool:
    """Return whether the project has a view for a file's address, or for a folder that holds it.

    ``prefix`` is that of static files or uploads. Django's own views for these guard nothing.
    """
    script = (_get_settings().FORCE_SCRIPT_NAME or "").rstrip("/")
    address, prefix = address.removeprefix(script), prefix.removeprefix(script)
    resolver = import_module("django.urls").get_resolver(urlconf)
    for start, rest, view in _list_fixed_starts(resolver, "/"):
        is_below = start.startswith(prefix) and address.casefold().startswith(start.casefold())
        if is_below and not _is_plain_server(view) and _fits_folder(rest, address[len(start) :]):
            return True
    return any(
        not (_is_plain_server(view) or _fits_everything(view, spelling, prefix, urlconf))
        for spelling in (address, f"{address}/")
        if (view := _find_view(spelling, urlconf))
    )


def _list_fixed_starts(resolver: Any, head: str) -> Iterator[tuple[str, str, Any]]:
    """Yield each pattern's fixed start, its rest and its view. Skip those with one address."""
    for entry in resolver.url_patterns:
        is_language = hasattr(entry.pattern, "language_prefix")
        found = _FIXED_START.match("" if is_language else entry.pattern.regex.pattern)
        assert found is not None
        start, rest = head + re.sub(r"\\(.)", r"\1", found[1]), found[2]
        if hasattr(entry, "url_patterns") and not rest:
            yield from _list_fixed_starts(entry, start)
        elif rest not in ("$", r"\Z"):
            yield start, rest, entry.callback


def _fits_folder(pattern: str, name: str) -> bool:
    """Return whether a file may be in the folders of a pattern such as ``<user>/private/<name>``.

    That is so for any file, unless the pattern spells out a folder.
    """
    found = re.match(r".*/(?=\(\?P<|\.|\[)", pattern)
    folder = found[0] if found else ""
    folder += ")" * (folder.count("(") - folder.count(")"))  # as in (?P<path>private/.*)
    try:
        is_spelt_out = re.search(r"[^\W\d]", _VARIABLE.sub("", folder))
        return not is_spelt_out or re.match(folder, name, re.IGNORECASE) is not None
    except re.error:  # it was cut within brackets
        return True


def _find_view(address: str, urlconf: Any) -> Any:
    match = import_module("django.urls").is_valid_path(address, urlconf)
    return match and match.func


def _fits_everything(view: Any, address: str, prefix: str, urlconf: Any) -> bool:
    """Return whether a view would also get an address if that began with nonsense."""
    elsewhere = re.sub(r"[^/]", "q", prefix) + address.removeprefix(prefix)
    return _find_view(elsewhere, urlconf) is view


def _is_plain_server(view: Any) -> bool:
    modules = ("django.views.static", "django.contrib.staticfiles.views")
    return any(view is import_module(name).serve for name in modules)

"""Serves a Django project's static files and uploads, as a web server in front of it would.

Such a server passes by the project's own guards. This one must not:

- An address below a URL pattern of the project's is left to its view, however it is spelt.
- An upload has one address, with the very name that it has on disk, and is served only after all
  middleware has let the request through, also in ``process_view``. If a static folder holds it too,
  that address stands for the other.
- A pattern that fits everything, as in a CMS, is asked first. The upload is served if it finds no
  page.
- The project's code and databases are never served.
"""

from __future__ import annotations

import inspect
import os
import posixpath
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from importlib import import_module
from pathlib import Path
from types import FunctionType
from typing import Any, Final
from urllib.parse import urlsplit

from ftweb.app.web_app import MANAGE

MIDDLEWARE: Final = f"{__name__}.make_upload_middleware"

_SERVES_UPLOADS: Final = "ftweb.serves_uploads"
"""Marks the environ of a request that has come through :func:`add_files`."""

_UPLOAD: Final = "ftweb.upload"

_FIXED_START: Final = re.compile(r"\^?((?:(?:\\\W|[^\\.^$*+?{}\[\]|()])(?![?*{]))*)(.*)", re.DOTALL)
"""Splits ``^media/reports/(?P<name>.+)`` into the text that it begins with, and the rest."""

_VARIABLE: Final = re.compile(r"\?P<\w+>|\[[^\]]*\]|\\.")
"""Finds the letters of a regular expression that do not stand for themselves."""

_SENDS_FILES: Final = re.compile(
    r"MEDIA_|FileResponse|default_storage|document_root|(?i:sendfile|x-accel|content-disposition)"
)
"""In a view for every address, a sign that its 404 may be a guard's: ``settings.MEDIA_ROOT``."""


def add_files(app: Any) -> Any:
    """Return a WSGI app that serves static files itself, and lets the middleware serve uploads."""

    def serve(environ: dict[str, Any], start_response: Callable[..., Any]) -> Any:
        if environ["REQUEST_METHOD"] not in ("GET", "HEAD"):
            return app(environ, start_response)
        environ[_SERVES_UPLOADS] = True
        found = _find_static(environ["PATH_INFO"].encode("latin-1").decode(errors="replace"))
        if not isinstance(found, Path):
            environ["PATH_INFO"] = found.encode().decode("latin-1") or environ["PATH_INFO"]
            return app(environ, start_response)
        request = import_module("django.core.handlers.wsgi").WSGIRequest(environ)
        response = _send_file(request, found)
        start_response(f"{response.status_code} {response.reason_phrase}", list(response.items()))
        return response

    return serve


def make_upload_middleware(get_response: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Return Django's innermost middleware, which serves the uploads that no view is for."""
    if inspect.iscoroutinefunction(get_response):
        raise import_module("django.core.exceptions").MiddlewareNotUsed

    def serve(request: Any) -> Any:
        address, urlconf = request.path_info, getattr(request, "urlconf", None)
        prefix = _read_prefix(_get_settings().MEDIA_URL)
        is_upload = request.META.get(_SERVES_UPLOADS) and prefix and address.startswith(prefix)
        file = _find_upload(address.removeprefix(prefix)) if is_upload else None
        if file is None or _has_guard(address, prefix, urlconf):
            return get_response(request)
        if view := _find_view(address, urlconf):
            response = get_response(request)
            is_cms = _fits_everything(view, address, prefix, urlconf) and not _may_send_files(view)
            if response.status_code != 404 or not is_cms:
                return response
        # Django calls each middleware's process_view only on its way to a view.
        request.META[_UPLOAD] = file
        request.urlconf = _make_upload_urls(urlconf or _get_settings().ROOT_URLCONF)
        return get_response(request)

    return serve


# Otherwise Django would run it in a thread under ASGI.
vars(make_upload_middleware)["async_capable"] = True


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


def find_public_uploads() -> str:
    """Return the address below which uploads are served with no view to decide; empty if none."""
    settings = _get_settings()
    if not settings.MEDIA_ROOT:
        return ""
    media, prefix = Path(settings.MEDIA_ROOT).resolve(), _read_prefix(settings.MEDIA_URL)
    if not prefix and (folder := _find_folder(media / "a", _list_static_folders())):
        inner = "".join(f"{part}/" for part in media.relative_to(folder).parts)
        prefix = _read_prefix(settings.STATIC_URL)
        return prefix + inner if prefix and not _has_guard(f"{prefix}{inner}a", prefix) else ""
    return prefix if prefix and not _has_guard(f"{prefix}a", prefix) else ""


def _get_settings() -> Any:
    return import_module("django.conf").settings


def _send_file(request: Any, file: Path) -> Any:
    return import_module("django.views.static").serve(request, file.name, file.parent)


def _read_prefix(url: str | None) -> str:
    """Return the path of ``STATIC_URL`` or ``MEDIA_URL``. Empty if that would be the whole site."""
    prefix = urlsplit(url or "").path
    return prefix if prefix.strip("/") else ""


# --- which file an address names ------------------------------------------------------------


def _find_static(address: str) -> Path | str:
    """Return the static file at an address. For an upload return its own address, and else ""."""
    settings = _get_settings()
    prefix = _read_prefix(settings.STATIC_URL)
    if not (prefix and address.startswith(prefix)):
        return ""
    name = address.removeprefix(prefix)
    tidied = prefix + posixpath.normpath(name.replace("\\", "/")).lstrip("/")
    if (file := _look_up_static(name)) is None or _has_guard(tidied, prefix):
        return ""
    real = file.resolve()
    folder = _find_folder(real, _list_static_folders())
    if _is_database(real) or (folder is not None and _holds_code(folder)):
        return ""
    media = _find_folder(real, [settings.MEDIA_ROOT])
    media_prefix = _read_prefix(settings.MEDIA_URL)
    if media is None or not media_prefix or _holds_code(media):
        return file
    if folder is not None and media in folder.parents:  # a static folder among the uploads
        return file
    own = media_prefix + real.relative_to(media).as_posix()
    return "" if _has_guard(own, media_prefix) else own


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
    if not (root := _get_settings().MEDIA_ROOT) or _holds_code(Path(root)):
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


def _unwrap_view(view: Any) -> Any:
    return getattr(view, "view_class", None) or inspect.unwrap(view)


@cache
def _may_send_files(view: Any) -> bool:
    """Return whether a view, or any of the project's code that it names, deals with files."""
    # A function may import its helper itself, so every module of the project is looked at.
    modules, seen = _list_own_modules(), {_unwrap_view(view)}
    waiting = list(seen)
    while waiting:
        try:
            source = inspect.getsource(waiting.pop())
        except OSError, TypeError:
            return True
        if _SENDS_FILES.search(source):
            return True
        words = set(re.findall(r"\w+", source))
        for module in modules:
            named = (value for name, value in vars(module).items() if name in words)
            found = {one for one in named if _is_defined_in(one, module)} - seen
            seen |= found
            waiting += found
    return False


def _list_own_modules() -> list[Any]:
    root = Path(MANAGE).resolve().parent
    return [
        module
        for module in list(sys.modules.values())
        if isinstance(file := getattr(module, "__dict__", {}).get("__file__"), str)
        and "site-packages" not in file
        and root in Path(file).resolve().parents
    ]


def _is_defined_in(value: object, module: Any) -> bool:
    # With type(), since isinstance() would evaluate one of Django's lazy objects.
    is_code = issubclass(type(value), FunctionType | type)
    return is_code and value.__module__ == module.__name__

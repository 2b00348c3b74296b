"""A file is for the user whose name it has. A cookie says who asks."""

from pathlib import PurePosixPath

from django.conf import settings
from django.http import Http404, HttpResponse, HttpResponseForbidden
from django.urls import include, path, re_path
from django.views.static import serve


def is_owner(request, name):
    return request.COOKIES.get("session") == PurePosixPath(name).stem


def guard_minutes(get_response):
    def guard(request):
        if request.path.startswith("/media/minutes/") and not is_owner(request, request.path):
            return HttpResponseForbidden()
        return get_response(request)

    return guard


def report(request, name):
    if not is_owner(request, name):
        return HttpResponseForbidden()
    return serve(request, name, settings.MEDIA_ROOT / "reports")


def letter(request, name, folder):
    if not is_owner(request, name):
        raise Http404
    return serve(request, name, folder)


def page(request, slug):
    """A CMS, which looks for a page at any address."""
    if slug != "about":
        raise Http404
    return HttpResponse("About us")


LETTERS, MEMBERS = settings.MEDIA_ROOT / "letters", settings.BASE_DIR / "assets" / "members"

urlpatterns = [
    path("media/", include([path("reports/<str:name>", report)])),
    re_path(r"^(?:media|files)/letters/(?P<name>\w+\.txt)/$", letter, {"folder": LETTERS}),
    path("static/members/<str:name>", letter, {"folder": MEMBERS}),
    path("<path:slug>", page),
]

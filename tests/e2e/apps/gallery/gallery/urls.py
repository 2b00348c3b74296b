import io

from django.contrib.auth import authenticate, login
from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import User
from django.core.files.base import ContentFile
from django.http import HttpResponse, JsonResponse
from django.urls import path
from django.views.decorators.csrf import ensure_csrf_cookie
from PIL import Image

from gallery.models import Picture


@ensure_csrf_cookie
def home(request):
    return HttpResponse('<!doctype html><link rel="icon" href="data:,"><h1>Gallery</h1>')


def sign_up(request):
    given = {name: request.POST[name] for name in ("username", "password")}
    user = User.objects.create_user(**given)
    login(request, authenticate(**given))
    return JsonResponse({"hasher": user.password.partition("$")[0]})


@login_required
def add(request):
    Image.new("RGB", (40, 30), "teal").save(content := io.BytesIO(), "PNG")
    image = ContentFile(content.getvalue(), "picture.png")
    Picture.objects.create(owner=request.user, title=request.POST["title"], image=image)
    return JsonResponse({"user": request.user.username})


@login_required
def pictures(request):
    own = Picture.objects.filter(owner=request.user)
    return JsonResponse({"pictures": [[one.title, one.image.width] for one in own]})


urlpatterns = [path("", home), *(path(view.__name__, view) for view in (sign_up, add, pictures))]

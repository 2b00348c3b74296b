"""A Django project that guards its files in each of the usual ways. Its folders overlap."""

from pathlib import Path

BASE_DIR = Path(__file__).resolve().parent.parent
SECRET_KEY = "only for tests"
ALLOWED_HOSTS = ["*"]
INSTALLED_APPS = ["django.contrib.staticfiles"]
MIDDLEWARE = ["django.middleware.common.CommonMiddleware", "club.urls.guard_minutes"]
ROOT_URLCONF = "club.urls"
STATIC_URL, STATICFILES_DIRS = "/static/", [BASE_DIR / "assets", ("project", BASE_DIR)]
MEDIA_URL, MEDIA_ROOT = "/media/", BASE_DIR / "assets" / "uploads"
FTWEB_PUBLIC_FOLDERS = [MEDIA_ROOT / "avatars", "assets/uploads/minutes"]
DATABASES = {
    "default": {"ENGINE": "django.db.backends.sqlite3", "NAME": BASE_DIR / "assets" / "memory.db"}
}

"""Django in one file. Contexts can contain query sets and lazy strings, and amounts can be a Decimal."""

import os
from decimal import Decimal

from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.utils.translation import gettext_lazy

from flags_mesh import FlagsClient

settings.configure(
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.db"}},
)
application = get_wsgi_application()
call_command("migrate", verbosity=0)
groups = apps.get_model("auth.Group").objects
groups.get_or_create(name="staff")
flags = FlagsClient.connect([os.environ["FLAGS_URL"]], api_key=os.environ.get("FLAGS_API_KEY"), report_interval=2)


def buy(_request: HttpRequest, name: str) -> HttpResponse:
    user = {"targetingKey": name, "groups": groups.values_list("name", flat=True), "plan": gettext_lazy("pro")}
    is_on = flags.is_enabled("pay", user)
    flags.track("buy", user, Decimal("9.50"))
    return HttpResponse("on" if is_on else "off", headers={"Worker": str(os.getpid())})


urlpatterns = [path("<name>", buy)]

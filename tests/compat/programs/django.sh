# django.sh: A Django project migrates, runs its tests in a database of their own, and serves its admin site.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
CONDA=(django=5.2.9 psycopg=3.3.3)

prepare() {
    django-admin startproject shop .
    cat >>shop/settings.py <<'END'
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "app"}}
USE_TZ, TIME_ZONE, ALLOWED_HOSTS = False, "America/Chicago", ["testserver"]
END
    cat >shop/visit.py <<'END'
from datetime import datetime
from django.contrib.auth.models import User
from django.test import Client, TestCase

def visit(name):
    noon, client = datetime(2024, 1, 1, 12), Client()
    client.force_login(User.objects.create_superuser(name, date_joined=noon))
    assert client.post("/admin/auth/group/add/", {"name": name, "permissions": [1, 2]}).status_code == 302
    assert name in client.get("/admin/auth/user/", {"q": name}).text
    assert User.objects.get(username=name).date_joined == noon

class Visit(TestCase):
    def test(self):
        visit("tester")
END
    python manage.py migrate
    shows 'Ran 1 test' python manage.py test --noinput shop.visit
}

work() {
    python manage.py shell -c "from shop.visit import visit; visit('u$ROUND')"
    shows 'class AuthUser(' python manage.py inspectdb
    shows "u$ROUND" python manage.py dumpdata auth
}

"""Headless Chromium on the web console: what a page shows, keys, and screenshots."""
import os
import sys
import time

from selenium import webdriver
from selenium.webdriver.chrome.service import Service

PATIENCE_S = 60
VIEWPORTS = {"desktop": (1280, 800, False), "phone": (390, 800, True)}
ROWS_JS = """return [...document.querySelectorAll(`section[aria-label="${arguments[0]}"] tbody tr`)].map(
    (row) => Object.fromEntries([...row.cells].map((cell) => [cell.dataset.label, cell.textContent])))"""
TILES_JS = """return Object.fromEntries([...document.querySelectorAll('.tiles dt')].map(
    (label) => [label.textContent, label.nextSibling.firstChild.textContent]))"""


class Browser:
    def __init__(self):
        options = webdriver.ChromeOptions()
        for argument in ("--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
                         "--disable-background-networking", "--disable-component-update", "--hide-scrollbars",
                         "--host-resolver-rules=MAP evil.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument(argument)
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        options.ignore_local_proxy_environment_variables()
        self.driver = webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)
        self.resize("desktop")
        self.prefer("light")

    def js(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def resize(self, viewport, height=None):
        width, usual_height, mobile = VIEWPORTS[viewport]
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": width, "height": height or usual_height, "deviceScaleFactor": 1, "mobile": mobile})

    def prefer(self, scheme):
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})

    # ---- reading ----

    def text(self, selector):
        """What is visible of the first such element; "" if there is none."""
        return self.js("const node = document.querySelector(arguments[0]); return node?.checkVisibility() ? node.innerText : ''", selector)

    def rows(self, panel):
        return self.js(ROWS_JS, panel)

    def row(self, panel, column, part):
        """The first row whose cell in `column` contains `part`; {} if there is none."""
        return next((row for row in self.rows(panel) if part in row[column]), {})

    def tiles(self):
        return self.js(TILES_JS)

    def focused(self):
        return self.js("return document.activeElement.ariaLabel ?? document.activeElement.textContent")

    def script_errors(self):
        """Exceptions, and what the Content-Security-Policy has refused."""
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["source"] != "network"]

    def wait(self, what, holds, refresh=False):
        """Returns the first value of holds() that is true."""
        end = time.monotonic() + PATIENCE_S
        refreshed = time.monotonic()
        while not (value := holds()):
            if time.monotonic() > end:
                sys.exit(f"waited in vain for {what}; the page shows:\n{self.text('body')}\n{self.script_errors()}")
            if refresh and time.monotonic() > refreshed + 1 + (PATIENCE_S - end + refreshed) / 4:
                self.press("r")  # ever more rarely, for a refresh drops the answers to the one before
                refreshed = time.monotonic()
            time.sleep(0.05)
        return value

    # ---- the keyboard ----

    def press(self, keys):
        webdriver.ActionChains(self.driver).send_keys(keys).perform()

    def tab_to(self, label):
        for _ in range(100):
            if self.focused() == label:
                return
            self.press(webdriver.Keys.TAB)
        sys.exit(f"Tab does not reach {label}")

    def choose(self, label):
        self.tab_to(label)
        self.press(webdriver.Keys.ENTER)

    def open_page(self, number, title):
        self.press(str(number))
        self.wait(title, lambda: self.text("#title") == title and "Loading…" not in self.text("#panels"))
        if error := self.text("#panels .error"):
            sys.exit(f"{title}: {error}")

    # ---- screenshots ----

    def save(self, folder, name):
        os.makedirs(folder, exist_ok=True)
        for viewport in VIEWPORTS:
            self.resize(viewport)
            if not self.text("dialog"):
                self.resize(viewport, min(self.js("return document.documentElement.scrollHeight"), 2400))
            for scheme in ("dark", "light"):
                self.prefer(scheme)
                time.sleep(1)
                self.driver.save_screenshot(f"{folder}/{name}-{viewport}-{scheme}.png")
        self.resize("desktop")

# mediawiki.sh: MediaWiki installs and updates itself, edits a page, and runs its jobs.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(php-cli php-pgsql php-intl php-mbstring php-xml)
UNPACKED=(mediawiki mediawiki-classes)
REFUSAL='function to_tsvector(text) is not supported'

maintain() { php "$PACKAGES/usr/share/mediawiki/maintenance/$1.php" "${@:2}"; }

prepare() {
    maintain install --dbtype postgres --dbserver "$PGHOST" --dbport "$PGPORT" --dbname "$PGDATABASE" --dbuser "$PGUSER" \
        --dbpass "$PGPASSWORD" --confpath "$HOME" --server http://127.0.0.1 --pass secret-secret-1 Wiki Tester
    echo "\$wgPingback = false; \$wgCacheDirectory = '$HOME/cache';" >>LocalSettings.php
    maintain update --conf LocalSettings.php --quick
}

work() {
    maintain edit --conf LocalSettings.php "Page $ROUND" <<<"Round $ROUND of [[Main Page]] [[Category:Rounds]]"
    maintain runJobs --conf LocalSettings.php
    shows "Round $ROUND" maintain getText --conf LocalSettings.php "Page $ROUND"
}

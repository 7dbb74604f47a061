# redmine.sh: Redmine migrates, makes a project with an issue and a wiki page, and shows its pages.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(redmine redmine-pgsql ruby-webrick)
DEBCONF='redmine redmine/instances/default/dbconfig-install boolean false' # Else it migrates a database at port 5432.
export RAILS_ENV=production REDMINE_LANG=en

prepare() {
    export SCHEMA=$HOME/schema.rb
    cd /usr/share/redmine || return
    bin/rake db:migrate
    bin/rake redmine:load_default_data
    bin/rails runner 'Setting.rest_api_enabled = "1"; User.find(1).update!(must_change_passwd: false)'
}

# Redmine's Gemfile names no web server.
serve() {
    cd /usr/share/redmine || return
    RUBYLIB=$(dirname "$(gem which webrick)") bin/rails server -u webrick -b 127.0.0.1 -p "$HTTP_PORT" --pid "$HOME/pid"
}

work() {
    local project=/projects/p$ROUND page
    post /projects.json "{\"project\": {\"name\": \"p$ROUND\", \"identifier\": \"p$ROUND\"}}" -u admin:admin
    post "$project/issues.json" "{\"issue\": {\"subject\": \"s$ROUND\"}}" -u admin:admin
    post "$project/wiki/Wiki.json" '{"wiki_page": {"text": "Welcome"}}' -u admin:admin -X PUT
    shows Welcome http "$project/wiki"
    for page in issues activity issues/gantt "search?q=s$ROUND"; do shows "s$ROUND" http "$project/$page"; done
}

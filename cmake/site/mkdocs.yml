# build_site.py adds the navigation and the directories.
site_name: Piccolo
use_directory_urls: false  # so that the site works without a server
strict: true
theme:
  # MkDocs' own themes search only behind a server, and Debian 12's `readthedocs` lacks some of its scripts.
  name: null
  custom_dir: theme
  include_search_page: true
plugins: [search]
hooks: [mkdocs_hooks.py]

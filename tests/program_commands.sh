# shellcheck shell=bash
# shellcheck disable=SC2154 # the variables are those of dev
# The commands of `./dev` that test large programs of others. `dev` reads this file, and provides `need`, `build_product` and `die`.

# test_cpython [MODULE...]
test_cpython() {
    ((EUID == 0)) || die "'cpython' runs tests as another user and in a network namespace: run it as root"
    need "libpython$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')-testsuite" iproute2
    build_product
    tests/cpython/run build/release/bin/piccolo-run "$@"
}

# test_programs [OPTION...]
test_programs() {
    need zookeeper mariadb-server-core mariadb-client-core erlang-base openssh-server openssh-client curl etcd-server etcd-client
    need_server postgresql "$(compgen -G "/usr/lib/postgresql/*/bin/postgres" || echo postgres)" postgresql
    if [[ ! -x build/conda/bin/mongod ]]; then
        command -v micromamba >/dev/null || die "'programs' gets MongoDB, .NET and RabbitMQ from conda-forge: install micromamba"
        micromamba create -y -p "$PWD/build/conda" -c conda-forge mongodb=8 pymongo dotnet-sdk=10 rabbitmq-server=4 pika
    fi
    build_product
    examples/programs/run build/release/bin/piccolo-run "$@"
}

# test_compose [OPTION...] [DIRECTORY...]
test_compose() {
    if [[ ! -x build/docker-compose/bin/docker-compose ]]; then
        command -v micromamba >/dev/null || die "'compose' gets docker-compose from conda-forge: install micromamba"
        micromamba create -y -q -p "$PWD/build/docker-compose" -c conda-forge docker-compose=5
    fi
    build_product piccolo-run
    local root=$PWD
    cd "$caller_directory" || exit
    "$root/tests/run/compose_compare.py" "$root/build/release/bin/piccolo-run" "$root/build/docker-compose/bin/docker-compose" "$@"
}

test_services() {
    need umoci gunicorn python3-flask python3-psycopg2 python3-redis python3-pytest golang-go curl sqlite3 patch
    need_debian_node
    need_server redis-server redis-server redis-server
    need_server postgresql "$(compgen -G "/usr/lib/postgresql/*/bin/postgres" || echo postgres)" postgresql
    build_product piccolo-run
    PYTHONPATH=$PWD/tests/cli:$PWD/tests/run python3 -B tests/images/examples_test.py "$PWD/build/release/bin/piccolo-run"
    PYTHONPATH=$PWD/tests/cli python3 -B tests/run/go_test.py "$PWD/build/release/bin/piccolo-run"
}

# test_gallery [--update | --replay] [CASE...]
test_gallery() {
    need_gallery
    build_product
    examples/gallery/run build/release/bin/piccolo-run "$@"
}

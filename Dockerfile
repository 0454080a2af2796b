# Debian with Piccolo in /usr/local: docker build -t piccolo .
# Add your programs in an image that begins with `FROM piccolo`. docs/guide/ci.md has an example.
FROM debian:12 AS build
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates
COPY . /piccolo
RUN /piccolo/cmake/dev/install_toolchain
RUN /piccolo/dev package tarball

FROM debian:12-slim
COPY --from=build /piccolo/build/packages/*.tar.gz /tmp/piccolo.tar.gz
COPY deploy/install-tarball /tmp/
RUN /tmp/install-tarball /tmp/piccolo.tar.gz /usr/local && rm /tmp/install-tarball /tmp/piccolo.tar.gz
CMD ["piccolo", "run", "--help"]

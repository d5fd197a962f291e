# The playground and `serve` in one image: the program, its libraries and nothing else.
# Untested: the tests lint this file, but have no engine to build it.
#
#   docker build -f packaging/Dockerfile -t swarmlab .
#   docker run --rm --network host swarmlab          # the playground
#   docker run --rm --network host swarmlab serve    # engines for the docker client
#
# swarmlab listens on loopback only, so it needs the host's network instead of published ports.

FROM rust:1.95-trixie AS build
WORKDIR /src
COPY . .
RUN cargo xtask playground && cargo build --release --locked
SHELL ["/bin/bash", "-o", "pipefail", "-c"]
RUN install -D target/release/swarmlab /image/bin/swarmlab \
    && ldd /image/bin/swarmlab | grep -o '/[^ ]*' | xargs cp --parents -t /image

FROM scratch
LABEL org.opencontainers.image.title="swarmlab" \
      org.opencontainers.image.licenses="MIT OR Apache-2.0"
COPY --from=build /image /
USER 65534:65534
STOPSIGNAL SIGINT
ENTRYPOINT ["/bin/swarmlab"]
CMD ["playground"]

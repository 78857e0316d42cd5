# SPDX-License-Identifier: Apache-2.0
# One image with every Myelin executable. From the root of the repository:
#
#   docker build -f infra/container/Dockerfile --build-arg SOURCE_COMMIT=$(git rev-parse HEAD) -t myelin .
#   docker run --rm -p 127.0.0.1:8080-8081:8080-8081 -p 127.0.0.1:9092-9093:9092-9093 -p 127.0.0.1:9190:9190 -v myelin:/var/lib/myelin myelin
#
# `make release` builds the same image without a container engine: infra/container/image executes the last stage.
# Default seccomp profiles of container engines forbid io_uring; the node says so in its log and uses threads.

FROM swift:6.3-bookworm AS build
WORKDIR /source
SHELL ["/bin/bash", "-o", "pipefail", "-c"]
COPY infra/ci/install-dependencies infra/ci/packages.txt infra/ci/pins infra/ci/require-linux infra/ci/system-packages infra/ci/
COPY infra/ci/versions/swift.txt infra/ci/versions/swift.txt
COPY infra/ci/versions/site-python.txt infra/ci/versions/site-python.txt
COPY infra/site/requirements.txt infra/site/requirements.txt
COPY infra/local/duckdb infra/local/duckdb
RUN infra/ci/install-dependencies package
COPY Package.swift ./
# Apart from the sources, so that a change of these does not fetch the packages again.
RUN swift package resolve && infra/ci/pins check
COPY . .
ARG SOURCE_COMMIT
RUN infra/local/build myelin-standalone myelin-broker myelin-controller myelin-portal myelin-lake myelin \
    && infra/container/assemble .build/release /image \
    && infra/container/kafka/install /image

FROM debian:bookworm-slim
# The packages are not pinned, so security updates come in with every build.
# Every user may write the data folder, so that the user whom a Compose file names keeps the data in its volume. The
# node hides its files from other users.
# hadolint ignore=DL3008,SC2046
RUN --mount=type=bind,source=infra/ci,target=/mnt apt-get update \
    && apt-get install -y --no-install-recommends $(/mnt/system-packages image) \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --no-create-home --home-dir /var/lib/myelin --shell /usr/sbin/nologin myelin \
    && install -d -o myelin -g root -m 0777 /var/lib/myelin \
    && install -d -o myelin -g root -m 0775 /keys
COPY --from=build /image /
USER 10001:10001
WORKDIR /var/lib/myelin
# Clients on the machine that runs the container reach it as below; for others set both addresses to what they reach.
# These are defaults: MYELIN_LISTENERS and the like, a file of settings and Kafka's variables all win over them.
ENV MYELIN_IMAGE_LOG_DIRS=/var/lib/myelin \
    MYELIN_IMAGE_LISTENERS=PLAINTEXT://:9092 \
    MYELIN_IMAGE_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:9092 \
    MYELIN_IMAGE_RPC_ADVERTISED_HOST=127.0.0.1 \
    MYELIN_IMAGE_PORTAL_HOST=:: \
    MYELIN_IMAGE_LOG_FORMAT=json
VOLUME /var/lib/myelin
EXPOSE 8080 8081 9092 9093 9190 9191 9432 9644
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=3s --start-period=60s --retries=3 CMD ["/usr/lib/myelin/healthcheck"]
# Applications of the portal log in at 9093.
CMD ["myelin-standalone", "--default-login-port", "9093"]

# An image that holds the program and nothing else: docker build -t raftmark .
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -buildvcs=auto -ldflags '-s -w' -o /raftmark ./cmd/raftmark && mkdir /data

FROM scratch
COPY --from=build /raftmark /usr/bin/raftmark
# Results and data of nodes, in the working directory of an unprivileged user.
COPY --from=build --chown=65532:65532 /data /data
USER 65532:65532
WORKDIR /data
ENV TMPDIR=/data
VOLUME /data
ENTRYPOINT ["/usr/bin/raftmark"]
CMD ["--help"]

# The image contains the static binaries of the node, the operator and the posnet command.
# "make image" builds them into dist/image, which is the build context. It adds the directories in which any user
# can write: /tmp, /.config for keys, and /.posnet for networks.
FROM scratch
ARG VERSION
LABEL org.opencontainers.image.title="posnet" \
      org.opencontainers.image.description="Proof-of-stake test networks from one Kubernetes manifest" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION"
COPY . /
ENV PATH=/usr/local/bin
USER 65532:65532
ENTRYPOINT ["operator"]

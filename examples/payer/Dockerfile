# The build context is a directory with the static program payer.
FROM scratch
COPY payer /payer
USER 65532:65532
ENTRYPOINT ["/payer"]

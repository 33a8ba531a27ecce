name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write # the release
  packages: write # the image and the chart

jobs:
  long:
    uses: ./.github/workflows/long.yaml
    permissions:
      contents: read

  release:
    needs: long
    runs-on: ubuntu-24.04 # has gh, Helm and Skopeo
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - name: Check the tag, and name the image after this repository
        run: |
          version=${GITHUB_REF_NAME#v}
          if ! grep -qxF "version: $version" charts/posnet/Chart.yaml; then
            echo "the tag $GITHUB_REF_NAME differs from the version in charts/posnet/Chart.yaml: tag the release's commit" >&2
            exit 1
          fi

          # A registry accepts only lower case.
          repository=ghcr.io/${GITHUB_REPOSITORY,,}
          sed -i "s|^  repository: posnet/posnet$|  repository: $repository|" charts/posnet/values.yaml
          grep -qxF "  repository: $repository" charts/posnet/values.yaml

          echo "VERSION=$version" >>"$GITHUB_ENV"
          echo "REPOSITORY=$repository" >>"$GITHUB_ENV"

      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x # go.mod would select 1.27.0, without later security fixes
          check-latest: true
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - uses: goreleaser/goreleaser-action@v7
        with:
          version: v2.20.7 # the one that hack/tool.sh compiles
          install-only: true
      - run: pip install --requirement hack/python-tools.txt

      - run: make release GORELEASER=goreleaser IMAGE="$REPOSITORY:$VERSION"

      - name: Try the program
        run: |
          tar -xzf "dist/release/posnet_${VERSION}_linux_amd64.tar.gz" -C "$RUNNER_TEMP"
          .ci/smoke "$RUNNER_TEMP/posnet_${VERSION}_linux_amd64/posnet"

      - name: Push the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          skopeo copy --all "oci:dist/release/image:$VERSION" "docker://$REPOSITORY:$VERSION"

          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm push "dist/release/posnet-$VERSION.tgz" "oci://$REPOSITORY/charts"

      # This is last, because install.yaml and the chart need the image.
      - name: Create the release with its files
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "posnet $VERSION" \
            --notes "See $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md." \
            dist/release/posnet* dist/release/install.yaml dist/release/checksums.txt

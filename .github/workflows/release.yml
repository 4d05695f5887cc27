# Runs for tags such as v1.2.3. Tests, and then builds, signs and publishes the image, packages, executables and chart.
# CONTRIBUTING.md lists what an owner does once before the first release.
name: release

on:
  push: { tags: ['v[0-9]+.[0-9]+.[0-9]+'] }

permissions: { contents: read }

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - name: Check the version in package.json and CHANGELOG.md
        run: |
          version="$(jq -r .version package.json)"
          test "$GITHUB_REF_NAME" = "v$version"
          grep -qE "^## $version( |$)" CHANGELOG.md

  test:
    needs: version
    uses: ./.github/workflows/ci.yml
    permissions: { contents: read }
    with: { all: true }

  image:
    needs: test
    runs-on: ubuntu-24.04
    permissions: { contents: read, packages: write, id-token: write }
    steps:
      - uses: actions/checkout@v5
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with: { registry: ghcr.io, username: '${{ github.actor }}', password: '${{ secrets.GITHUB_TOKEN }}' }
      - uses: sigstore/cosign-installer@v4.1.2
      # The Dockerfile needs a separate build for each platform. The last command combines both. The chart expects
      # the tag without the `v`.
      - name: Build and publish
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          for cpu in amd64 arm64; do
            docker buildx build --file Dockerfile.arm64 --platform "linux/$cpu" --build-arg PLATFORM="linux/$cpu" \
              --provenance=true --sbom=true --push --tag "$image:$GITHUB_REF_NAME-$cpu" .
          done
          docker buildx imagetools create --tag "$image:$GITHUB_REF_NAME" --tag "$image:${GITHUB_REF_NAME#v}" \
            "$image:$GITHUB_REF_NAME-amd64" "$image:$GITHUB_REF_NAME-arm64"
      - name: Sign the image and its platforms
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          digest="$(docker buildx imagetools inspect --format '{{json .Manifest}}' "$image:$GITHUB_REF_NAME" | jq -er .digest)"
          cosign sign --yes --recursive "$image@$digest"

  # Without a stored token: npm trusts this workflow, and records which commit built the package. Users verify it with
  # `npm audit signatures`.
  npm:
    needs: test
    runs-on: ubuntu-24.04
    permissions: { contents: read, id-token: write }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version-file: .nvmrc }
      - run: node scripts/ensure-installed.mjs
      # npm accepts the provenance only if the package names this repository.
      - run: npm pkg set repository.type=git "repository.url=git+https://github.com/$GITHUB_REPOSITORY.git" "homepage=https://github.com/$GITHUB_REPOSITORY#readme"
      - run: npm run pack
      - name: Publish under the scope of the project, whose names nobody else can register
        run: |
          publish() {
            # npm accepts each version once, so a rerun of this job skips what it has already published.
            if [ -n "$(npm view "$2@${GITHUB_REF_NAME#v}" version 2>/dev/null)" ]; then return; fi
            (cd "dist/$1" && npm pkg set "name=$2" && npm publish --access public)
          }
          publish flags-mesh @flags-mesh/server
          publish flags-mesh-client @flags-mesh/client

  # The chart refers to the image, so the image is published first.
  downloads:
    needs: image
    runs-on: ubuntu-24.04
    permissions: { contents: write, id-token: write }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version-file: .nvmrc }
      - uses: sigstore/cosign-installer@v4.1.2
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends binutils-aarch64-linux-gnu
      - run: node scripts/ensure-installed.mjs
      - run: npm run pack
      - name: Build the Debian packages and the executables with Node.js from its makers
        run: |
          for cpu in x64 arm64; do
            node="$(scripts/deploy/official-node.sh "$cpu")"
            scripts/deploy/build-deb.sh "${cpu/x64/amd64}" "$node"
            node scripts/pack/server.ts "$cpu" "$node"
            folder="$(mktemp -d)"
            cp "dist/flags-mesh-linux-$cpu" "$folder/flags-mesh"
            cp "${node%/bin/node}/LICENSE" "$folder/NODE-LICENSE.txt"
            cp dist/flags-mesh/{LICENSE,THIRD-PARTY-LICENSES.txt} "$folder"
            (cd "$folder" && tar --owner 0 --group 0 -cJf - -- *) > "dist/flags-mesh-linux-$cpu.tar.xz"
          done
      - name: Package the Helm chart with the published image as its default
        run: |
          chart=scripts/deploy/helm/flags-mesh
          sed -i "s|^  repository: .*|  repository: ghcr.io/${GITHUB_REPOSITORY,,}|" "$chart/values.yaml"
          cp LICENSE "$chart"
          helm package "$chart" --destination dist/chart
          # Helm's file name is the same as that of the npm package.
          mv dist/chart/*.tgz "dist/flags-mesh-chart-${GITHUB_REF_NAME#v}.tgz"
      - name: Sign the checksums
        working-directory: dist
        run: |
          sha256sum -- *.tgz *.deb *.tar.xz > SHA256SUMS
          cosign sign-blob --yes --bundle SHA256SUMS.sigstore.json SHA256SUMS
      - name: Publish the release with its section of the changelog
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## /{ on = $2 == version; next } on' CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" --notes-file notes.md dist/*.tgz dist/*.deb dist/*.tar.xz dist/SHA256SUMS*
        env: { GH_TOKEN: '${{ secrets.GITHUB_TOKEN }}' }

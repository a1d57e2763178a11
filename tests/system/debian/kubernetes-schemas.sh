#!/usr/bin/env bash
# Checks examples/kubernetes against the schemas of Kubernetes' API, which the npm package kubernetes-models has.
set -euo pipefail
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
packages=(kubernetes-models@5.1.0 yaml@2.9.1)
mkdir -p "$root/artifacts/kubernetes"
cd "$root/artifacts/kubernetes"
if ! grep -qsxF "${packages[*]}" installed; then
    npm install --prefix . --no-audit --no-fund --no-package-lock --ignore-scripts --fetch-retries=5 --loglevel=error "${packages[@]}"
    echo "${packages[*]}" >installed
fi
cp "$root/tests/system/debian/kubernetes-schemas.mjs" .
node kubernetes-schemas.mjs "$root"/examples/kubernetes/*.yaml

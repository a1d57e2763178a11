say "Container image: sign in cosign's format"
mkdir -p image/blobs/sha256
blob() { # blob FILE MEDIA_TYPE: stores the file in the image's folder, and prints its OCI descriptor
    local digest=$(sha256sum <"$1" | cut -c 1-64)
    cp "$1" "image/blobs/sha256/$digest"
    jq -cn --arg type "$2" --arg digest "sha256:$digest" --argjson size "$(wc -c <"$1")" '{mediaType: $type, digest: $digest, size: $size}'
}
manifest() { # manifest LAYER: stores a manifest with this descriptor as its only layer, and prints the manifest's descriptor
    jq -c '{architecture: "amd64", os: "linux", rootfs: {type: "layers", diff_ids: [.digest]}}' <<<"$1" >config.json
    jq -c --argjson config "$(blob config.json application/vnd.oci.image.config.v1+json)" \
        '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: $config, layers: [.]}' <<<"$1" >manifest.json
    blob manifest.json application/vnd.oci.image.manifest.v1+json
}
tar -cf layer.tar ca.pem
image=$(manifest "$(blob layer.tar application/vnd.oci.image.layer.v1.tar)")

# A cosign signature is a second image. Its layer names the digest of the signed image, and an annotation contains the signature.
new_key images ec
with_hsm openssl pkey -in images.key -pubout -out images.pub
jq -cj '{critical: {identity: {"docker-reference": "registry.example.test/shop"}, image: {"docker-manifest-digest": .digest},
    type: "cosign container image signature"}, optional: null}' <<<"$image" >payload.json
with_hsm openssl dgst -sha256 -sign images.key -out payload.sig payload.json
signature=$(manifest "$(blob payload.json application/vnd.dev.cosign.simplesigning.v1+json |
    jq --arg signature "$(base64 -w 0 payload.sig)" '.annotations["dev.cosignproject.cosign/signature"] = $signature')")

# The folder has the layout of `cosign save`, so `cosign load --dir image NAME` can push it to a registry.
echo '{"imageLayoutVersion": "1.0.0"}' >image/oci-layout
jq -n --argjson image "$image" --argjson signature "$signature" '{schemaVersion: 2, manifests: [
    $image + {annotations: {kind: "dev.cosignproject.cosign/image"}}, $signature + {annotations: {kind: "dev.cosignproject.cosign/sigs"}}]}' >image/index.json

shows "Verified OK" openssl dgst -sha256 -verify images.pub -signature payload.sig payload.json
# Debian 12 has no package of cosign. Version 3.0 can't verify a folder with this format, only a registry.
if cosign version 2>&1 | grep 'GitVersion: *v\?2' >/dev/null; then
    shows "verified against the specified public key" cosign verify --key images.pub --insecure-ignore-tlog --offline --local-image image
fi

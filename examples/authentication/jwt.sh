say "JWT: publish the keys of an OpenID Connect issuer"
port=$(free_port)
export ISSUER=http://127.0.0.1:$port ISSUER_ALIASES=alias/issuer-$run ISSUER_SITE=$work/site
issuer=$here/issuer
"$issuer" rotate
unless_kept "$issuer" remove
in_background /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory site "$port" >site.log 2>&1
eventually curl --fail --noproxy '*' "$ISSUER/.well-known/jwks.json"
for member in response_types_supported subject_types_supported; do shows $member cat site/.well-known/openid-configuration; done

# A service that accepts tokens knows only the issuer's address. PyJWT finds the key and checks the token.
accept() {
    no_proxy='*' /usr/bin/python3 - "$1" <<'END'
import json, os, sys, urllib.request, jwt
issuer, token = os.environ["ISSUER"], sys.argv[1]
keys = jwt.PyJWKClient(json.load(urllib.request.urlopen(issuer + "/.well-known/openid-configuration"))["jwks_uri"])
claims = jwt.decode(token, keys.get_signing_key_from_jwt(token).key, algorithms=["RS256"], audience="shop", issuer=issuer)
print("accepted", claims["sub"])
END
}
old=$("$issuer" token alice shop)
shows "accepted alice" accept "$old"

say "JWT: after a rotation, tokens of the old and the new key are valid"
cp site/.well-known/jwks.json cached.json
"$issuer" rotate
new=$("$issuer" token bob shop)
shows "accepted alice" accept "$old"
shows "accepted bob" accept "$new"

say "JWT: if a rotation stops before its last step, the next run only completes it"
key_of() { kms DescribeKey "{\"KeyId\": \"$ISSUER_ALIASES/$1\"}" | jq .KeyMetadata.KeyId; }
quietly kms ScheduleKeyDeletion "{\"KeyId\": $(key_of next)}"
quietly kms UpdateAlias "{\"AliasName\": \"$ISSUER_ALIASES/next\", \"TargetKeyId\": $(key_of current)}"
"$issuer" rotate
shows "accepted alice" accept "$old"

say "JWT: after the next rotation, the oldest key is gone"
"$issuer" rotate
refused "Unable to find a signing key" accept "$old"

say "JWT: a service with an old copy of the keys already knew the new key"
cp cached.json site/.well-known/jwks.json
shows "accepted bob" accept "$new"

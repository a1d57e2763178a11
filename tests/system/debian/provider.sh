#!/usr/bin/env bash
# provider.sh REPOSITORY DOTNET DIR: the openssl program of this system uses keys of the HSM through the provider `cloudhsm`, and its own default provider
# checks the results. DIR has an `env` that is sourced, and in keys/ what provider-keys.sh wrote.
set -uo pipefail
repository=$1 dir=$3
. "$repository/tests/system/debian/check.sh"
. "$dir/env"
export OPENSSL_MODULES=$repository/artifacts/strongroom/providers OPENSSL_ENGINES=$repository/artifacts/strongroom/engines
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$dir"/keys/* "$work" && cd "$work" || exit 1
openssl version
version=$(openssl version | sed -E 's/^OpenSSL ([0-9]+)\.([0-9]+).*/\1 \2/;s/ ([0-9])$/0\1/;s/ //')
echo hello >message

configure() { # configure PROVIDER…: an openssl.cnf that loads them in this order, and nothing else
    printf 'openssl_conf = init\n[init]\nproviders = providers\n[providers]\n'
    printf '%s = on\n' "$@"
    printf '[on]\nactivate = 1\n'
}
default() { env -u OPENSSL_CONF openssl "$@"; } # without the provider
engine() { default "$1" -engine cloudhsm "${@:2}"; }
refuses() { ! "$@"; }
refuses_with() { ! "${@:2}" 2>refusal && grep "$1" refusal; } # refuses_with TEXT COMMAND…

certify() { # certify KEY: the key's own certificate and request; they verify without the provider
    openssl req -new -x509 -key "$1.key" -subj /CN=localhost -addext basicConstraints=critical,CA:TRUE -days 30 -out "$1.pem" && default verify -check_ss_sig -CAfile "$1.pem" "$1.pem" &&
        openssl req -new -key "$1.key" -subj "/CN=$1" -out "$1.csr" && default req -in "$1.csr" -verify -noout && default x509 -in "$1.pem" -noout -pubkey >"$1.pub"
}

keep_private() { # the public half is written, the private one never
    openssl pkey -in "$1.key" -pubout | cmp - "$1.pub" && refuses openssl pkey -in "$1.key" -out private.pem
}

print_text() { # the reference and the public half
    openssl pkey -in "$1.key" -text -noout >text && head -n 1 text | grep 'in the HSM, key reference 0x' && default pkey -pubin -in "$1.pub" -text -noout | cmp - <(tail -n +2 text)
}

sign_with_fips_property() {
    sed 's/^\[init\]$/&\nalg_section = algorithms/' openssl.cnf >fips.cnf && printf '[algorithms]\ndefault_properties = fips=yes\n' >>fips.cnf && default dgst -sha256 -binary message >hash &&
        for key in provider-ec.key 'pkcs11:object=provider-ec;type=private'; do
            OPENSSL_CONF=$work/fips.cnf openssl pkeyutl -sign -inkey "$key" -in hash -out signature && default dgst -sha256 -verify provider-ec.pub -signature signature message || return 1
        done
}

sign_message() { # Ed25519 and ML-DSA sign messages, the others hashes
    case $1 in
        *ed25519 | *ml-dsa)
            openssl pkeyutl -sign -rawin -inkey "$1.key" -in message -out signature && default pkeyutl -verify -rawin -pubin -inkey "$1.pub" -in message -sigfile signature &&
                openssl pkeyutl -verify -rawin -inkey "$1.key" -in message -sigfile signature ;;
        *)
            openssl dgst -sha384 -sign "$1.key" -out signature message && default dgst -sha384 -verify "$1.pub" -signature signature message &&
                openssl dgst -sha384 -prverify "$1.key" -signature signature message && openssl dgst -sha256 -binary message >hash &&
                openssl pkeyutl -sign -inkey "$1.key" -in hash -pkeyopt digest:sha256 -out signature && default dgst -sha256 -verify "$1.pub" -signature signature message ;;
    esac
}

sign_cms() {
    local digest=()
    case $1 in *ed25519 | *ml-dsa) digest=(-md sha512) ;; esac # which has no default for them
    openssl cms -sign -signer "$1.pem" -inkey "$1.key" "${digest[@]}" -in message -out signed && default cms -verify -CAfile "$1.pem" -purpose any -in signed -out /dev/null
}

authority() { # `openssl ca` and a timestamp, signed by the key
    rm -rf ca && mkdir ca && : >ca/index && printf '[ca]\ndefault_ca = own\n[own]\ndatabase = ca/index\nnew_certs_dir = ca\nserial = ca/serial\npolicy = any\ndefault_md = default\ndefault_days = 3\n[any]\ncommonName = supplied\n[tsa]\ndefault_tsa = stamp\n[stamp]\nserial = ca/tsa\ndefault_policy = 1.2.3\nsigner_digest = sha256\ndigests = sha256\ness_cert_id_alg = sha256\n[stamps]\nextendedKeyUsage = critical,timeStamping\nkeyUsage = critical,digitalSignature\n' >ca.cnf &&
        default req -new -newkey rsa:2048 -nodes -keyout own.key -subj /CN=client -out client.csr &&
        openssl ca -config ca.cnf -batch -create_serial -cert "$1.pem" -keyfile "$1.key" -in client.csr -out client.pem -notext && default verify -CAfile "$1.pem" client.pem &&
        openssl x509 -req -in "$1.csr" -days 3 -CA "$1.pem" -CAkey "$1.key" -CAcreateserial -extfile ca.cnf -extensions stamps -out tsa.pem &&
        default ts -query -data message -sha256 -cert -out query && openssl ts -reply -config ca.cnf -queryfile query -signer tsa.pem -inkey "$1.key" -out reply &&
        default ts -verify -data message -in reply -CAfile "$1.pem"
}

start_server() { # start_server OPTION…: sets the caller's $server and $port
    : >server.log # The background process empties it too, but the loop below may read the previous port before that.
    openssl s_server -accept 127.0.0.1:0 -www "$@" >server.log 2>&1 </dev/null &
    server=$!
    for _ in $(seq 1800); do port=$(sed -n 's/^ACCEPT .*:\([0-9]*\)$/\1/p' server.log); [ -n "$port" ] && break; sleep 0.1; done
}

stop_server() { # stop_server RESULT: returns the result, and prints the server's log after a failure
    kill "$server" && wait "$server" 2>/dev/null
    [ "$1" -eq 0 ] || cat server.log
    return "$1"
}

serve() { # serve KEY VERSION…: a TLS server, and clients with and without the provider
    local key=$1 server port result=0 option
    shift
    start_server -cert "$key.pem" -key "$key.key"
    for option; do
        for client in openssl default; do
            printf 'GET / HTTP/1.0\r\n\r\n' | $client s_client -connect "127.0.0.1:$port" "-$option" -CAfile "$key.pem" -verify_return_error -ign_eof | grep 'HTTP/1.0 200 ok' >/dev/null || result=1
        done
    done
    [ "$key" != provider-rsa ] || printf 'GET / HTTP/1.0\r\n\r\n' | default s_client -connect "127.0.0.1:$port" -tls1_2 -cipher AES128-GCM-SHA256 -CAfile "$key.pem" -ign_eof | grep 'HTTP/1.0 200 ok' >/dev/null || result=1
    stop_server "$result"
}

with_curl() { curl --silent --show-error --noproxy '*' --cacert server.pem --cert "$1.pem" --key "$1.key" "https://localhost:$port/"; }

with_python() {
    python3 - "$1" "$port" <<'END'
import socket, ssl, sys
context = ssl.create_default_context(cafile="server.pem")
context.load_cert_chain(sys.argv[1] + ".pem", sys.argv[1] + ".key")
with context.wrap_socket(socket.create_connection(("127.0.0.1", int(sys.argv[2]))), server_hostname="localhost") as tls:
    tls.sendall(b"GET / HTTP/1.0\r\n\r\n")
    print(tls.makefile().read())
END
}

authenticate() { # authenticate CLIENT KEY: a server that requires the key's certificate shows it on its page
    local server port
    default req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout server.key -subj /CN=localhost -addext subjectAltName=DNS:localhost -out server.pem || return 1
    start_server -cert server.pem -key server.key -Verify 1 -verify_return_error -CAfile "$2.pem"
    "$1" "$2" >page && sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p' page | grep -F "$(sed -n 2p "$2.pem")" >/dev/null
    stop_server $?
}

sign_module() { # sign_module KEY NAME: Linux's sign-file appends a signature by the key with this file name or URI
    local programs=(/usr/lib/linux-kbuild-*/scripts/sign-file)
    rm -f driver.ko.p7s && cp message driver.ko && "${programs[-1]}" -p sha256 "$2" "$1.pem" driver.ko && tail -c 28 driver.ko | grep '~Module signature appended~' &&
        default cms -verify -binary -inform DER -in driver.ko.p7s -content message -certfile "$1.pem" -CAfile "$1.pem" -purpose any -out /dev/null
}

sign_module_by_uri() ( # sign-file loads the provider `pkcs11` itself, so it works with and without openssl.cnf
    local uri="pkcs11:object=$1;type=private"
    mkdir -p modules && ln -sf "$OPENSSL_MODULES/cloudhsm.so" modules && ln -sf cloudhsm.so modules/pkcs11.so && OPENSSL_MODULES=$work/modules &&
        sign_module "$1" "$uri" && unset OPENSSL_CONF && sign_module "$1" "$uri"
)

pss() {
    for length in digest max 20; do
        local options=(-sha256 -sigopt rsa_padding_mode:pss -sigopt "rsa_pss_saltlen:$length")
        openssl dgst "${options[@]}" -sign provider-rsa.key -out signature message && default dgst "${options[@]}" -verify provider-rsa.pub -signature signature message || return 1
    done
    openssl req -new -x509 -key provider-rsa.key -sigopt rsa_padding_mode:pss -subj /CN=pss -out pss.pem && default verify -check_ss_sig -CAfile pss.pem pss.pem
}

decrypt_rsa() {
    local options
    for options in rsa_padding_mode:pkcs1 rsa_padding_mode:oaep "rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256 -pkeyopt rsa_mgf1_md:sha1 -pkeyopt rsa_oaep_label:0a0b"; do
        default pkeyutl -encrypt -pubin -inkey provider-rsa.pub -pkeyopt $options -in message -out secret && openssl pkeyutl -decrypt -inkey provider-rsa.key -pkeyopt $options -in secret | cmp - message || return 1
    done
}

wrong_padding() { # wrong_padding openssl|engine: the same result as with a key in a file, which is an error before OpenSSL 3.2
    local size decrypt=("$1" pkeyutl -decrypt -inkey provider-rsa.key -in secret -out plain)
    for size in 255 256; do # OpenSSL accepts a ciphertext without its leading zeros.
        head -c "$size" /dev/zero | tr '\0' '\7' >secret
        [ "$version" -lt 302 ] || { "${decrypt[@]}" && default pkeyutl -decrypt -inkey software-rsa.key -in secret | cmp - plain; } || return 1
    done
    head -c 256 /dev/zero >secret
    [ "$version" -lt 302 ] || decrypt+=(-pkeyopt rsa_pkcs1_implicit_rejection:0)
    refuses_with CKR_ENCRYPTED_DATA_INVALID "${decrypt[@]}"
}

wrong_lengths() {
    local options
    for options in "ec.key -pkeyopt digest:sha256" "rsa.key -pkeyopt "{digest:sha256,rsa_padding_mode:none,"digest:sha256 -pkeyopt rsa_padding_mode:pss"}; do
        refuses_with 'invalid input length' openssl pkeyutl -sign -in message -out signature -inkey provider-$options || return 1
    done
}

unsupported_options() {
    local options
    for options in "ec.key -digest sha256 -pkeyopt nonce-type:1" "ed25519.key -pkeyopt "{context-string:abc,instance:Ed25519ph}; do
        refuses openssl pkeyutl -sign -rawin -in message -out signature -inkey provider-$options || return 1
    done
}

public_forms() { # the commands for one type of key print the same as for the public key's file
    local command
    for command in "ec -pubout"{," -conv_form compressed"," -param_enc explicit"," -outform DER"} "ec -param_out" "rsa "{-pubout,-RSAPublicKey_out,"-modulus -noout"}; do
        openssl $command -in "provider-${command%% *}.key" >public && default $command -pubin -in "provider-${command%% *}.pub" | cmp - public || return 1
    done
}

key_file_forms() { # key_file_forms openssl|engine OPTION…: EC files of this release and of earlier ones
    local key
    for key in provider-ec provider-p521 legacy; do
        "$1" dgst "${@:2}" -sha256 -sign "$key.key" -out signature message && openssl dgst -sha256 -prverify "$key.key" -signature signature message || return 1
    done
}

der_files() { # the last block of each key file, and ordinary keys
    local key
    for key in provider-{ec,rsa,p384}; do
        tac "$key.key" | sed '/-----BEGIN/q' | tac | grep -v -- ----- | base64 -d >key.der && openssl dgst -sha256 -keyform DER -sign key.der -out signature message &&
            default dgst -sha256 -verify "$key.pub" -signature signature message || return 1
    done
    for key in "rsa -traditional" "pkcs8 -topk8 -nocrypt" "pkcs8 -topk8 -passout pass:secret"; do
        default $key -in software-rsa.key -outform DER -out key.der && openssl pkey -inform DER -in key.der -passin pass:secret | cmp - software-rsa.key || return 1
    done
}

without_provider() {
    local key
    for key in "${keys[@]}" provider-p521; do
        refuses default req -new -key "$key.key" -subj /CN=forgotten -out forgotten.csr || return 1
    done
    refuses default pkeyutl -sign -rawin -digest sha256 -pkeyopt nonce-type:1 -inkey provider-ec.key -in message -out signature &&
        refuses default pkeyutl -derive -inkey provider-ec.key -peerkey provider-ec.pub -out one
}

with_node() {
    local key script='const [key, pub] = [".key", ".pub"].map(end => fs.readFileSync(process.argv[1] + end));
        const { sign, verify } = require("node:crypto");
        console.log(verify(null, pub, pub, sign(null, pub, key)));'
    { echo 'nodejs_conf = init'; cat openssl.cnf; } >node.cnf
    for key in provider-{ec,rsa,p384,ed25519}; do
        [ "$(OPENSSL_CONF=node.cnf node -e "$script" "$key")" = true ] && refuses env -u OPENSSL_CONF node -e "$script" "$key" || return 1
    done
    [ "$(node --openssl-shared-config -e "$script" provider-p384)" = true ]
}

open_envelope() { default cms -encrypt -aes256 -in message -out secret "$1.pem" && openssl cms -decrypt -inkey "$1.key" -recip "$1.pem" -in secret | tr -d '\r' | cmp - message; }

agree() {
    default genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out own.key && default pkey -in own.key -pubout -out own.pub &&
        openssl pkeyutl -derive -inkey provider-ec.key -peerkey own.pub -out one && default pkeyutl -derive -inkey own.key -peerkey provider-ec.pub -out other && cmp one other
}

ordinary_keys() { # they stay in software, and work as without the provider
    local options
    for options in "RSA" "EC -pkeyopt ec_paramgen_curve:P-384" ED25519 X25519; do
        openssl genpkey -algorithm $options -out own.key && default pkey -in own.key -pubout -out own.pub && openssl pkey -in own.key -check -noout &&
            openssl pkey -in own.key -text -noout | grep '^priv' >/dev/null || return 1
        case $options in
            X25519) openssl pkeyutl -derive -inkey own.key -peerkey own.pub -out one ;;
            ED25519) openssl pkeyutl -sign -rawin -inkey own.key -in message -out signature && default pkeyutl -verify -rawin -pubin -inkey own.pub -in message -sigfile signature ;;
            *) openssl dgst -sha256 -sign own.key -out signature message && openssl dgst -sha256 -verify own.pub -signature signature message ;;
        esac || return 1
    done
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:secret -out own.key && openssl pkey -in own.key -passin pass:secret -noout
}

uris() {
    openssl req -new -key 'pkcs11:token=hsm1;object=provider-ec;type=private' -subj /CN=uri -out uri.csr && default req -in uri.csr -verify -noout &&
        openssl pkey -pubin -in 'pkcs11:object=provider-ec;type=public' -pubout | cmp - provider-ec.pub &&
        env -u CLOUDHSM_PIN openssl dgst -sha256 -sign "pkcs11:id=%70%72%6f%76%69%64%65%72%2d%65%63?pin-value=${CLOUDHSM_PIN//:/%3A}" -out signature message && default dgst -sha256 -verify provider-ec.pub -signature signature message &&
        echo "$CLOUDHSM_PIN" >pin && env -u CLOUDHSM_PIN openssl pkey -in "pkcs11:object=provider-ec?pin-source=$work/pin" -pubout | cmp - provider-ec.pub &&
        refuses openssl pkey -in 'pkcs11:object=there-is-no-such-key' -noout && refuses openssl pkey -in 'pkcs11:object=provider-ec;slot=1' -noout
}

# The cloudhsm-reference-pem files contain the public key, so only the first signature needs the HSM.
start_without_hsm() { STRONGROOM_PKCS11_CONFIG=/no/such/file openssl pkey -in provider-p384.key -pubout | cmp - provider-p384.pub; }

keys=(provider-ec provider-rsa provider-p384 provider-ed25519)
[ "$version" -lt 305 ] || keys+=(provider-ml-dsa)
check "OpenSSL lists the provider" eval 'openssl list -providers -provider cloudhsm -provider default | grep "name: CloudHSM OpenSSL Provider"'
for algorithm in RSA ED25519 X25519 "EC -pkeyopt ec_paramgen_curve:P-256"; do
    check "the provider that is named last writes no plain key: $algorithm" refuses_with "outside the HSM" default genpkey -provider default -provider cloudhsm -algorithm $algorithm
    check "the named provider writes no plain key: $algorithm" refuses_with "outside the HSM" default genpkey -provider cloudhsm -provider default -algorithm $algorithm
done
check "a word that is not UTF-8 hides no option" refuses_with "outside the HSM" default genpkey -pass pass:$'\xff' -provider default -provider cloudhsm -algorithm RSA
for order in "default cloudhsm" "cloudhsm default"; do
    configure $order >openssl.cnf
    export OPENSSL_CONF=$work/openssl.cnf
    for key in "${keys[@]}"; do
        check "$order: $key certifies itself" certify "$key"
        check "$order: $key keeps its private half" keep_private "$key"
        check "$order: $key is printed as text" print_text "$key"
        check "$order: $key signs" sign_message "$key"
        # Older versions can't sign CMS with Ed25519.
        case $key in *ed25519 | *ml-dsa) [ "$version" -ge 305 ] ;; esac && check "$order: $key signs CMS" sign_cms "$key"
        case $key in *ed25519 | *ml-dsa) check "$order: $key serves TLS 1.3" serve "$key" tls1_3 ;; *) check "$order: $key serves TLS" serve "$key" tls1_2 tls1_3 ;; esac
    done
    for key in provider-ec provider-rsa; do
        check "$order: $key is the key of a CA and of a timestamp server" authority "$key"
        check "$order: $key opens CMS envelopes" open_envelope "$key"
    done
    check "$order: RSA-PSS" pss
    check "$order: RSA decryption" decrypt_rsa
    check "$order: keys work with the default property fips=yes" sign_with_fips_property
    check "$order: ECDH" agree
    check "$order: keys in files" ordinary_keys
    check "$order: key files in DER" der_files
    check "$order: PKCS#11 URIs" uris
    check "$order: a key loads while the HSM is down" start_without_hsm
    # system.sh installs these programs in only one system.
    [ -e /etc/apt/sources.list.d/experimental.list ] || continue
    for key in "${keys[@]}"; do
        check "$order: $key is curl's client key" authenticate with_curl "$key"
        check "$order: $key is Python's client key" authenticate with_python "$key"
    done
    for key in provider-p384 provider-rsa; do
        check "$order: $key signs a kernel module" sign_module "$key" "$key.key"
        check "$order: $key signs a kernel module by its URI" sign_module_by_uri "$key"
    done
done
check "wrong RSA padding" wrong_padding openssl
check "input of a wrong length is not signed" wrong_lengths
check "options that the HSM would ignore are refused" unsupported_options
check "openssl ec and openssl rsa write public keys" public_forms
check "each form of EC key file signs" key_file_forms openssl
check "key files fail without the provider" without_provider
if [ "$version" -lt 400 ]; then
    check "engine: wrong RSA padding" wrong_padding engine
    check "engine: each form of EC key file signs" key_file_forms engine
    check "engine: each form of EC key file signs with -keyform engine" key_file_forms engine -keyform engine
fi
# Only the system that runs ProviderTests has Node.js.
if command -v node >/dev/null; then check "Node.js signs, and fails without the provider" with_node; fi
finish

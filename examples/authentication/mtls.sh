say "Mutual TLS: give each of two services a crypto user and a key"
new_key services ec
with_hsm openssl req -new -x509 -key services.key -subj "/CN=Example Services" -days 30 -addext basicConstraints=critical,CA:true -out services.pem
enrol() { # enrol SERVICE EXTENDED_KEY_USAGE
    new_user "$1"
    as_user "$1" new_key "$1" ec
    as_user "$1" with_hsm openssl req -new -key "$1.key" -subj "/CN=$1" -out "$1.csr"
    quietly with_hsm openssl x509 -req -in "$1.csr" -CA services.pem -CAkey services.key -days 1 -out "$1.pem" \
        -extfile <(printf 'extendedKeyUsage=%s\nsubjectAltName=DNS:%s\n' "$2" "$1")
}
enrol billing serverAuth
enrol shop clientAuth

say "Mutual TLS: nginx and curl prove their names to each other"
port=$(free_port)
cat >nginx.conf <<END
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
    access_log off;
    $(printf '%s_temp_path temporary; ' client_body proxy fastcgi uwsgi scgi)
    server {
        listen 127.0.0.1:$port ssl;
        ssl_certificate billing.pem;
        ssl_certificate_key billing.key;
        ssl_client_certificate services.pem;
        ssl_verify_client on;
        location / { return 200 "billing greets \$ssl_client_s_dn\n"; }
    }
}
END
as_user billing with_hsm in_background nginx -p "$work" -c "$work/nginx.conf" -e "$work/nginx.log"
call() { curl --silent --show-error --noproxy '*' --cacert services.pem --resolve "billing:$port:127.0.0.1" "https://billing:$port/" "$@"; }
eventually call
shows "billing greets CN=shop" as_user shop with_hsm call --cert shop.pem --key shop.key
refused "400" call --fail

say "Mutual TLS: a copy of the key file is useless without its user's PIN"
refused "curl:" as_user billing with_hsm call --cert shop.pem --key shop.key

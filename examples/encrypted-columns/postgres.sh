# Starts a PostgreSQL server in the example's folder, and points libpq to it. The server is stopped at the end.
server=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
export PGHOST=$work/database PGUSER=postgres
mkdir -m 700 database
owner=()
if [ "$(id -u)" -eq 0 ]; then # PostgreSQL refuses to run as root
    chmod go+x "$work" && chown postgres database
    owner=(runuser -u postgres --)
fi
quietly "${owner[@]}" "$server/initdb" --pgdata "$PGHOST" --username postgres --no-sync
at_end "${owner[@]}" "$server/pg_ctl" --pgdata "$PGHOST" stop
quietly "${owner[@]}" "$server/pg_ctl" --pgdata "$PGHOST" --log "$PGHOST/log" --timeout 300 --options "-c listen_addresses= -k $PGHOST" start

using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Databases;

/// <summary>Debian's MariaDB with tables encrypted under a KMS key, set up by docs/use-cases/databases.md.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class MariaDbTests(QuickstartDeployment deployment) : IDisposable
{
    private const string Server = """
        base=$PWD/base.cnf
        cat > "$base" <<END
        [mariadbd]
        datadir = $PWD/data
        socket = $PWD/sock
        log-error = $PWD/errors
        log-bin = $PWD/data/changes
        skip-networking
        user = $(id -un)
        !include $PWD/encryption.cnf
        END
        # Like other Vault clients, MariaDB asks for its key when it starts. The Vault API must be serving by then.
        for try in $(seq 500); do curl --silent --cacert "$AWS_CA_BUNDLE" "${AWS_ENDPOINT_URL%:*}:8200/v1/sys/health" >/dev/null && break; sleep 0.2; done
        mariadb-install-db --no-defaults --datadir="$PWD/data" --user="$(id -un)" --auth-root-authentication-method=normal >install.log 2>&1
        start() {
            /usr/sbin/mariadbd --defaults-file="$base" 2>/dev/null &
            server=$!
            for try in $(seq 500); do mariadb -S sock -e 'SELECT 1' >/dev/null 2>&1 && return; kill -0 $server || return 0; sleep 0.2; done
        }
        stop() { mariadb-admin -S sock shutdown; wait $server; }
        id=$(aws kms describe-key --key-id alias/databases --query KeyMetadata.KeyId --output text)

        start
        # Existing data is encrypted in the background.
        until mariadb -S sock -Ne "SELECT MIN_KEY_VERSION > 0 AND NOT ROTATING_OR_FLUSHING FROM information_schema.INNODB_TABLESPACES_ENCRYPTION WHERE NAME = 'innodb_system'" | grep -q 1; do sleep 0.2; done
        mariadb -S sock -e "CREATE DATABASE d; CREATE TABLE d.t (x VARCHAR(100)); INSERT INTO d.t VALUES ('for your eyes only'); UPDATE d.t SET x = 'for our eyes only'"
        # By default MariaDB asks for the key's version each minute, and crashes if the key is disabled.
        test "$(mariadb -S sock -Ne 'SELECT @@hashicorp_key_management_cache_version_timeout')" -gt 1000000000
        stop
        fails grep -rq 'eyes only' data
        rotate "$id"
        aws kms disable-key --key-id "$id"
        start
        fails mariadb -S sock -e 'SELECT 1' 2>/dev/null
        wait $server || echo "no key, no start"
        aws kms enable-key --key-id "$id"
        start
        mariadb -S sock -N -e 'SELECT * FROM d.t'
        stop

        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void Tables_are_ciphertext_and_the_database_starts_only_while_the_KMS_key_is_enabled()
    {
        var manual = string.Concat(
            ManualPage
                .Examples("use-cases/databases.md", "Encrypt a MariaDB database")
                .Where(example => example.Language == "sh")
                .Select(example => example.Text)
        );
        var run = Programs.Run(
            "bash",
            ["-e", "-o", "pipefail", "-c", ". \"$DIR/env\"\n" + ShellFunctions.Fails + ShellFunctions.Rotate + manual + Server],
            new Dictionary<string, string> { ["DIR"] = deployment.Dir, ["PATH"] = "/usr/bin:/bin" },
            folder: _scratch.Folder
        );
        Assert.True(run.ExitCode == 0, $"{run.Errors}\n{(File.Exists(_scratch["errors"]) ? File.ReadAllText(_scratch["errors"]) : "")}");
        Assert.Contains("Back up the KMS", run.Errors, StringComparison.Ordinal);
        Assert.EndsWith("no key, no start\nfor our eyes only\n", run.Output, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();
}

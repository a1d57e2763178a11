using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Storage;

/// <summary>A volume with Debian's PostgreSQL on it, set up by docs/use-cases/disks.md.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class VolumeTests(QuickstartDeployment deployment) : IDisposable
{
    private const string Database = """
        pg() { runuser -u postgres -- /usr/lib/postgresql/*/bin/pg_ctl --pgdata data/main -w "$@" >/dev/null; }
        export PGHOST=$PWD/data/main PGUSER=postgres
        start() { pg --log data/main/log --options "-c listen_addresses= -c unix_socket_directories=$PGHOST" start; }

        start
        psql -qc "CREATE TABLE people AS SELECT 'Ada Lovelace' AS name"
        psql -qc 'CHECKPOINT'
        pg stop

        # A detached volume contains no plaintext. It can be attached after its key was rotated.
        strongroom volume unmount data.volume
        fails grep --quiet --text 'Ada Lovelace' data.volume
        id=$(aws kms describe-key --key-id alias/volumes --query KeyMetadata.KeyId --output text)
        rotate "$id"
        strongroom volume mount data.volume data
        start
        psql -Atc 'SELECT name FROM people'
        pg stop
        strongroom volume unmount data.volume

        """;

    // A user whose only permission is to attach one volume.
    private const string Granted = """
        strongroom iam user create host
        arn=$(aws sts get-caller-identity --query Arn --output text | sed 's,user/.*,user/host,')
        strongroom volume create one.volume --kind ext4 --size 64M --kms-key alias/volumes --grantee "$arn" | tee made
        strongroom volume create other.volume --kind ext4 --size 64M --kms-key alias/volumes
        eval "$(strongroom iam access-key create --user host | sed 's/export /host_/')"
        attach() { AWS_ACCESS_KEY_ID=$host_AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY=$host_AWS_SECRET_ACCESS_KEY strongroom volume mount "$1" data; }
        fails attach other.volume
        attach one.volume

        # Both commands can be repeated. Another folder is not a repetition.
        attach one.volume
        mkdir elsewhere
        fails strongroom volume mount one.volume elsewhere
        strongroom volume unmount one.volume
        strongroom volume unmount one.volume
        aws kms revoke-grant --key-id "$id" --grant-id "$(sed -n 's/.*grant //p' made)"
        fails attach one.volume

        # A copy for another key, after an attempt that was killed.
        echo "half a copy" >copy.volume.unfinished
        strongroom volume copy one.volume copy.volume --kms-key "$(aws kms create-key --query KeyMetadata.KeyId --output text)"
        aws kms disable-key --key-id "$id"
        strongroom volume mount copy.volume data
        strongroom volume unmount copy.volume
        aws kms enable-key --key-id "$id"
        fails ls *.unfinished
        echo "a copy under another key"

        """;

    // The command is killed as soon as the new volume is mounted. The next start must not format the volume again, which would lose the data written since.
    private const string Killed = """
        cp "$(command -v mount)" real-mount
        printf '#!/bin/sh\n"%s/real-mount" "$@" || exit\ncase $1 in --bind | /dev/mapper/*) kill -KILL $PPID ;; esac\n' "$PWD" >killing-mount
        chmod +x killing-mount
        strongroom volume create cut.volume --kind ext4 --size 64M --kms-key alias/volumes
        unshare --mount sh -ec '
            ./real-mount --bind killing-mount "$(command -v mount)"
            if strongroom volume mount cut.volume data; then exit 1; fi
            echo "written before it was killed" >data/file
            strongroom volume unmount cut.volume'
        strongroom volume mount cut.volume data
        cat data/file
        strongroom volume unmount cut.volume

        """;

    // The shell prints its process id after unshare has copied the mount.
    private const string InUse = """
        strongroom volume mount cut.volume data
        exec 3< <(exec unshare --mount sh -c 'echo $$; exec sleep 600')
        read -r holder <&3
        strongroom volume unmount cut.volume >refusal 2>&1 && code=0 || code=$?
        kill "$holder"
        test "$code" -ne 0
        grep --quiet 'mountinfo' refusal

        """;

    // By hand, as the manual says. A kernel without a device mapper makes a LUKS volume, and tells whether a key opens it, but can't mount it.
    private const string Luks = """
        strongroom volume create luks.volume --size 64M --kms-key alias/volumes --kind luks2
        if strongroom volume mount luks.volume data; then strongroom volume unmount luks.volume; fi
        value() { head -c 4096 luks.volume | tr -d '\0' | sed -n "s/.*\"$1\": \"\(.*\)\".*/\1/p"; }
        value data_key | base64 -d >encrypted
        aws kms decrypt --ciphertext-blob fileb://encrypted --encryption-context "aws:ebs:id=$(value id)" --query Plaintext --output text | base64 -d >key
        device=$(losetup --find --show --offset 1048576 luks.volume)
        cryptsetup open --test-passphrase --key-file key "$device"
        head -c 64 /dev/zero >key
        fails cryptsetup open --test-passphrase --key-file key "$device"
        losetup --detach "$device"
        echo "opened by hand"

        """;

    private const string CleanUp = "trap 'for volume in *.volume; do strongroom volume unmount $volume >/dev/null 2>&1 || true; done' EXIT\nchmod 711 .\n";

    private readonly Scratch _scratch = new();

    [Fact]
    public void PostgreSQL_runs_on_a_volume_that_needs_the_permission_of_the_KMS()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount volumes.");
        var manual = string.Concat(
                ManualPage.Examples("use-cases/disks.md", "Disks").Where(example => example.Language == "sh").Select(example => example.Text)
            )
            .Replace("10G", "300M --kind ext4", StringComparison.Ordinal); // It is searched as a whole. LuksTests has a kernel with a device mapper.
        var environment = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["LC_ALL"] = "C.UTF-8",
        };
        var run = Programs
            .Run(
                "bash",
                [
                    "-e",
                    "-o",
                    "pipefail",
                    "-c",
                    ". \"$DIR/env\"\n" + ShellFunctions.Fails + ShellFunctions.Rotate + CleanUp + manual + Database + Granted + Killed + InUse + Luks,
                ],
                environment,
                within: TimeSpan.FromMinutes(10),
                folder: _scratch.Folder
            )
            .MustSucceed();
        Assert.Contains("\nAda Lovelace\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("\na copy under another key\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("\nwritten before it was killed\n", run.Output, StringComparison.Ordinal);
        Assert.EndsWith("\nopened by hand\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("already mounted", run.Errors, StringComparison.Ordinal);
        Assert.Equal(2, run.Errors.Split("AccessDeniedException").Length - 1);
    }

    public void Dispose() => _scratch.Dispose();
}

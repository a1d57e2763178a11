namespace Strongroom.EndToEnd.Tests.Storage;

/// <summary>
/// LUKS volumes on a kernel that has a device mapper, as most machines do: Debian's user-mode Linux, a kernel that runs as a process and sees this machine's
/// files.
/// </summary>
public sealed class LuksTests : IDisposable
{
    // That kernel has no network, so this stands in for the KMS. Its ciphertext is the data key itself.
    private const string Kms = """
        import base64, http.server, json, os
        class Kms(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                key = asked.get("CiphertextBlob") or base64.b64encode(os.urandom(asked["NumberOfBytes"])).decode()
                answer = json.dumps({"KeyId": "test", "CiphertextBlob": key, "Plaintext": key}).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)
        http.server.HTTPServer(("127.0.0.1", 8080), Kms).serve_forever()

        """;

    // The first process of that kernel.
    private const string Start = """
        #!/bin/bash
        export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/mnt TMPDIR=/mnt LC_ALL=C.UTF-8
        export AWS_ENDPOINT_URL=http://127.0.0.1:8080 AWS_REGION=test AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test
        exec 2>&1
        mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t tmpfs mnt /mnt; mount -t tmpfs run /run
        ip link set lo up
        for module in loop dm-mod cbc encrypted-keys dm-crypt ecb xts af_alg algif_skcipher; do insmod "$(find /usr/lib/uml/modules -name "$module.ko")"; done
        python3 "$FOLDER/kms" 2>/dev/null &
        until curl --silent "$AWS_ENDPOINT_URL" >/dev/null; do sleep 0.2; done
        cd /mnt
        mkdir data
        volume() { "$PROGRAMS/strongroom" volume "$@"; }
        volume create luks.volume --size 64M --kms-key test
        volume mount luks.volume data
        grep '^/dev/mapper/vol-.* /mnt/data ext4' /proc/mounts
        echo 'for our eyes only' >data/file
        volume unmount luks.volume
        echo "in the clear: $(grep --text --count 'for our eyes only' luks.volume), open: $(ls /dev/mapper | grep --count vol-)"
        volume copy luks.volume copy.volume
        volume mount copy.volume data
        cat data/file
        volume unmount copy.volume
        echo o >/proc/sysrq-trigger
        sleep 60

        """;

    private readonly Scratch _scratch = new();

    [Fact(Explicit = true)]
    public void A_volume_is_ciphertext_and_keeps_its_files()
    {
        File.WriteAllText(_scratch["kms"], Kms);
        File.WriteAllText(_scratch["start"], Start);
        File.SetUnixFileMode(_scratch["start"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] kernel = ["mem=1000M", "root=/dev/root", "rootfstype=hostfs", "rootflags=/", "ro", "quiet", "con=null", "con0=null,fd:1"];
        var run = Programs.Run(
            "linux.uml",
            [.. kernel, $"init={_scratch["start"]}", $"FOLDER={_scratch.Folder}", $"PROGRAMS={Programs.Repository}/artifacts/strongroom"],
            within: TimeSpan.FromMinutes(10)
        );
        var output = run.Output.Replace("\r", "", StringComparison.Ordinal);
        Assert.Contains("in the clear: 0, open: 0\n", output, StringComparison.Ordinal);
        Assert.True(output.Contains("\nfor our eyes only\n", StringComparison.Ordinal), output);
    }

    public void Dispose() => _scratch.Dispose();
}

using System.Globalization;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>
/// A program of several threads that makes data keys and decrypts them through the KMS, with Debian's boto3. It ends with the first call that fails after
/// boto3's own retries.
/// </summary>
internal sealed class KmsCallers : IDisposable
{
    private const int Threads = 2;

    private const string Program = """
        import boto3, os, threading
        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        key = kms.create_key()["KeyMetadata"]["KeyId"]
        failures = []
        def work(number):
            count = 0
            with open(f"count{number}", "w") as counter:
                while not failures and not os.path.exists("enough"):
                    try:
                        made = kms.generate_data_key(KeyId=key, KeySpec="AES_256")
                        assert kms.decrypt(CiphertextBlob=made["CiphertextBlob"])["Plaintext"] == made["Plaintext"]
                    except Exception as failure:
                        failures.append(repr(failure))
                    count += 1
                    counter.seek(0)
                    counter.write(str(count))
                    counter.flush()
        threads = [threading.Thread(target=work, args=(number,)) for number in range(2)]
        [thread.start() for thread in threads]
        [thread.join() for thread in threads]
        raise SystemExit("\n".join(failures) or 0)
        """;

    private readonly Scratch _scratch = new();
    private readonly Task<Finished> _running;

    public KmsCallers(QuickstartDeployment deployment)
    {
        var environment = new Dictionary<string, string>(deployment.Variables)
        {
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["https_proxy"] = "http://127.0.0.1:1",
            ["no_proxy"] = new Uri(deployment.Variables["AWS_ENDPOINT_URL"]).Host,
        };
        _running = Task.Run(() => Programs.Run("/usr/bin/python3", ["-c", Program], environment, folder: _scratch.Folder));
    }

    /// <summary>Waits until each thread has received more answers than it could have had requests in flight.</summary>
    public void WaitForMore()
    {
        var before = Counts();
        Waiting.Until(() => _running.IsCompleted || Counts().Zip(before).All(count => count.First > count.Second + 2), "the program uses its key on");
        Assert.False(_running.IsCompleted, _running.IsCompleted ? _running.Result.Errors : "");
    }

    /// <summary>Lets each thread end its call. All calls must have succeeded.</summary>
    public void Stop()
    {
        _scratch.Write("enough", "");
        _running.Result.MustSucceed();
    }

    public void Dispose()
    {
        _scratch.Write("enough", "");
        _running.Wait();
        _scratch.Dispose();
    }

    private int[] Counts() =>
        [
            .. Enumerable
                .Range(0, Threads)
                .Select(number =>
                    File.Exists(_scratch[$"count{number}"])
                    && int.TryParse(File.ReadAllText(_scratch[$"count{number}"]), CultureInfo.InvariantCulture, out var count)
                        ? count
                        : 0
                ),
        ];
}

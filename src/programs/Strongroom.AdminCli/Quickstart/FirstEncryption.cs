using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>Shows a first encryption with a KMS key and the AWS CLI. If the AWS CLI is not installed, names the package to install.</summary>
internal sealed class FirstEncryption(Layout layout)
{
    private const string Text = "Encrypted by a key that only the HSM has.\n";
    private static readonly TimeSpan KmsStartTimeout = TimeSpan.FromSeconds(60);

    private readonly ExampleFolder _files = new(layout, "first-encryption");

    public async Task ShowAsync(Transcript transcript, CancellationToken cancel)
    {
        Screen.Line();
        Screen.Heading("The unmodified AWS CLI encrypts with a KMS key");
        if (!IsAwsCliInstalled())
        {
            Screen.Warning(
                "The AWS CLI is not installed (the package awscli, or on Ubuntu 24.04 the snap aws-cli), so the first encryption with a KMS key was skipped."
            );
            return;
        }

        await WaitForKmsAsync(cancel);
        _files.Create();
        var environment = EndpointEnvironment.Variables(layout);
        if (!_files.HasKeyId)
        {
            _files.WriteKeyId(await AwsAsync("kms create-key --description quickstart --query KeyMetadata.KeyId --output text"));
        }

        var key = _files.ReadKeyId();
        _files.WriteMessage(Text);
        var encrypted = await AwsAsync($"kms encrypt --key-id {key} --plaintext fileb://message.txt --query CiphertextBlob --output text");
        _files.WriteCiphertext(Convert.FromBase64String(encrypted.Trim()));
        var decrypted = await AwsAsync("kms decrypt --ciphertext-blob fileb://message.encrypted --query Plaintext --output text");
        if (System.Text.Encoding.UTF8.GetString(Convert.FromBase64String(decrypted.Trim())) != Text)
        {
            throw new RefusalException($"The decrypted text differs from the original: {decrypted}");
        }

        Screen.Line($"    the files are in {_files.Folder}");
        transcript.FinishStep("the AWS CLI encrypted a text with a KMS key, and decrypted it");

        // The wrapper script passes the endpoint to versions of the AWS CLI that do not know AWS_ENDPOINT_URL.
        async Task<string> AwsAsync(string command)
        {
            Screen.Command($"aws {command}");
            var wrapper = Path.Combine(layout.Programs, "aws");
            return await Tool.RunAsync(_files.Folder, command, environment, cancel, program: wrapper);
        }
    }

    // A timeout is not an error here, because the AWS CLI then fails and names the cause.
    private async Task WaitForKmsAsync(CancellationToken cancel)
    {
        var reader = new StatusReader(layout);
        var poll = new PollTimer(KmsStartTimeout);
        while ((await reader.ReadAsync(cancel)).Kms is { IsServing: false } && !poll.IsOver)
        {
            await poll.PauseAsync(cancel);
        }
    }

    // Searches PATH. A deployment has its own script called aws, which does not count.
    private static bool IsAwsCliInstalled()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        var candidates = folders.Select(folder => new FileInfo(Path.Combine(folder.Length > 0 ? folder : ".", "aws")));
        return candidates.Any(file => file.Exists && !IsInDeployment(file.DirectoryName!));

        static bool IsInDeployment(string folder) => File.Exists(Path.Combine(folder, "..", "strongroom.json"));
    }
}

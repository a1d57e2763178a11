using System.Diagnostics;
using System.Runtime.CompilerServices;
using Strongroom.Aws.Identities;
using Strongroom.Files;

namespace Strongroom.OtherClients;

/// <summary>Runs the scripts of this folder, which use clients in other languages.</summary>
internal static class ClientScripts
{
    private const string Region = "xx-central-1";
    private static readonly Lazy<string> NodeFolder = new(InstallPackages);
    private static readonly Lazy<string> BotocoreFolder = new(UnpackBotocore);

    /// <summary>Runs a script against a server and returns what it prints.</summary>
    public static string Run(AccessKey user, Uri server, string script, params string[] arguments)
    {
        var isNode = script.EndsWith(".mjs", StringComparison.Ordinal);
        return Run(isNode ? "node" : "/usr/bin/python3", [Path.Combine(isNode ? NodeFolder.Value : Sources(), script), .. arguments], user, server);
    }

    /// <summary>Runs a Python script with a current boto3. For CBOR, the files in the folder cbor change the protocol in botocore's models.</summary>
    public static string RunNewBoto3(AccessKey user, Uri server, bool isCbor, string script, params string[] arguments)
    {
        string[] models = isCbor ? [$"AWS_DATA_PATH={Path.Combine(Sources(), "cbor")}"] : [];
        return Run("env", [$"PYTHONPATH={BotocoreFolder.Value}", .. models, "/usr/bin/python3", Path.Combine(Sources(), script), .. arguments], user, server);
    }

    private static string Run(string program, string[] arguments, AccessKey? user = null, Uri? server = null, string? folder = null)
    {
        SystemTests.Require(Needs.Clients);
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder ?? "/",
        };
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("AWS_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        if (user is not null)
        {
            (start.Environment["AWS_ACCESS_KEY_ID"], start.Environment["AWS_SECRET_ACCESS_KEY"]) = (user.Id, user.Secret);
            start.Environment["AWS_DEFAULT_REGION"] = Region; // of clients that don't know the other one
            start.Environment["no_proxy"] = server!.Host; // on a machine that reaches others through a proxy
            (start.Environment["AWS_REGION"], start.Environment["AWS_ENDPOINT_URL"], start.Environment["AWS_EC2_METADATA_DISABLED"]) = (
                Region,
                server.ToString(),
                "true"
            );
        }

        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)}\n{output}{errors.Result}");
        return output;
    }

    // Installed once for all test runs, because installing needs the network.
    private static string InstallPackages()
    {
        var folder = Path.Combine(Repository.Folder, "artifacts", "npm");
        Directory.CreateDirectory(folder);
        using var alone = TakeLock(folder + ".lock");
        foreach (var source in Directory.EnumerateFiles(Sources()))
        {
            // Replaced atomically, because another test program may be running it.
            var script = Path.Combine(folder, Path.GetFileName(source));
            File.Copy(source, script + ".new", overwrite: true);
            File.Move(script + ".new", script, overwrite: true);
        }

        var stamp = Path.Combine(folder, "installed");
        var wanted = File.ReadAllText(Path.Combine(folder, "package.json"));
        if (!File.Exists(stamp) || File.ReadAllText(stamp) != wanted)
        {
            Run("npm", ["install", "--no-audit", "--no-fund", "--no-package-lock", "--ignore-scripts", "--fetch-retries=5"], folder: folder);
            File.WriteAllText(stamp, wanted);
        }

        return folder;
    }

    private static string UnpackBotocore()
    {
        var folder = Path.Combine(Repository.Folder, "artifacts", "botocore");
        using var alone = TakeLock(folder + ".lock");
        Run(Path.Combine(Sources(), "new-botocore.sh"), [folder]);
        return folder;
    }

    // Another test program may install them now, which can take minutes.
    private static IDisposable TakeLock(string file)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return FileLock.Take(file);
            }
            catch (IOException) when (tries < 10)
            {
                // It waited for half a minute already.
            }
        }
    }

    private static string Sources([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}

using System.Text;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The crypto users of applications.</summary>
/// <remarks>Each application sources DIR/customer/NAME.env, which has the cluster's settings and its PIN.</remarks>
public sealed class Applications(Layout layout)
{
    private const string PinLine = "export STRONGROOM_PIN=";
    private const string KeyLine = "export AWS_ACCESS_KEY_ID=";

    public string EnvironmentFileOf(string name) => Path.Combine(layout.Customer, $"{name}.env");

    public string BundleFileOf(string name) => Path.Combine(layout.Customer, $"{name}.bundle");

    /// <summary>Writes the same credentials for a client on another machine. Does nothing if the application's file was moved away.</summary>
    public void WriteBundle(string name, Bundle deployment)
    {
        if (!File.Exists(EnvironmentFileOf(name)))
        {
            return;
        }

        var lines = File.ReadAllLines(EnvironmentFileOf(name));
        var bundle = deployment with { Pin = Value(PinLine), AccessKeyId = Value(KeyLine), SecretAccessKey = Value("export AWS_SECRET_ACCESS_KEY=") };
        bundle.Write(BundleFileOf(name));

        string? Value(string prefix) => ShellEnvironment.FindValue(lines, prefix);
    }

    /// <summary>Generates and stores the password of a user that is about to be created.</summary>
    /// <remarks>Replaces the old files, whose password may belong to a deleted user, and may have leaked.</remarks>
    public byte[] CreatePassword(string name)
    {
        var password = RandomPassword.Generate();
        DeleteFiles(name);
        PrivateFile.Write(
            EnvironmentFileOf(name),
            $"""
            # Written by strongroom for the application {name}, whose PIN it has.
            {SourceLine(layout)}
            {PinLine}{name}:{password}
            export CLOUDHSM_PIN="$STRONGROOM_PIN"
            export CLOUDHSM_ROLE=crypto-user

            """
        );
        return Encoding.UTF8.GetBytes(password);
    }

    internal void DeleteFiles(string name)
    {
        IfPresent.DeleteFile(EnvironmentFileOf(name));
        IfPresent.DeleteFile(BundleFileOf(name));
    }

    /// <summary>The line with which an application's file gets the cluster's settings.</summary>
    internal static string SourceLine(Layout layout) => $". {ShellWord.Quote(Path.Combine(layout.Client, "env"))}";

    internal bool LacksAccessKey(string name) =>
        File.Exists(EnvironmentFileOf(name)) && !File.ReadLines(EnvironmentFileOf(name)).Any(line => line.StartsWith(KeyLine, StringComparison.Ordinal));

    internal void AddAccessKey(string name, string id, string secret)
    {
        var file = EnvironmentFileOf(name);
        PrivateFile.Write(
            file,
            $"""
            {File.ReadAllText(file).TrimEnd()}
            unset AWS_SESSION_TOKEN AWS_SECURITY_TOKEN AWS_PROFILE AWS_DEFAULT_PROFILE
            {KeyLine}{ShellWord.Quote(id)}
            export AWS_SECRET_ACCESS_KEY={ShellWord.Quote(secret)}

            """
        );
    }
}

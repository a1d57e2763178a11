using System.Text;
using Strongroom.Deployment.Clients.Apps;
using Strongroom.Deployment.Clusters.Users;

namespace Strongroom.Deployment.Setup;

/// <summary>
/// The crypto users of applications. Each application sources its own file DIR/customer/NAME.env, which contains the
/// cluster's settings and the application's PIN.
/// </summary>
public sealed class Applications(Layout layout)
{
    private const string PinLine = "export STRONGROOM_PIN=";

    public string EnvironmentOf(string name) => Path.Combine(layout.Customer, $"{name}.env");

    public string BundleOf(string name) => Path.Combine(layout.Customer, $"{name}.bundle");

    /// <summary>Writes the same credentials for a client on another machine. Does nothing if the application's file was moved away.</summary>
    public void WriteBundle(string name, Bundle deployment)
    {
        if (File.Exists(EnvironmentOf(name)) && File.ReadAllLines(EnvironmentOf(name)) is var lines)
        {
            (
                deployment with
                {
                    Pin = Value(PinLine),
                    AccessKeyId = Value("export AWS_ACCESS_KEY_ID="),
                    SecretAccessKey = Value("export AWS_SECRET_ACCESS_KEY="),
                }
            ).Write(BundleOf(name));

            string? Value(string start) => Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..].Trim('\'');
        }
    }

    /// <summary>
    /// Returns the password of an application's user. A new password is generated and stored before it is used, so
    /// that an interrupted run can continue with it.
    /// </summary>
    public byte[] Password(string name)
    {
        var file = EnvironmentOf(name);
        if (!File.Exists(file))
        {
            PrivateFile.Write(
                file,
                $"""
                # Written by strongroom for the application {name}, whose PIN it has.
                . {ShellWord.Quote(Path.Combine(layout.Client, "env"))}
                {PinLine}{name}:{RandomPassword.Draw()}
                export CLOUDHSM_PIN="$STRONGROOM_PIN"
                export CLOUDHSM_ROLE=crypto-user

                """
            );
        }

        var pin = File.ReadLines(file).FirstOrDefault(line => line.StartsWith(PinLine, StringComparison.Ordinal))
            ?? throw new RefusalException($"{file} has no line {PinLine}…", "Move the file away, and repeat the command.");
        return Encoding.UTF8.GetBytes(pin[(PinLine.Length + name.Length + 1)..]);
    }
}

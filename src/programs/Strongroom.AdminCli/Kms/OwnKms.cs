using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Kms;

/// <summary>Chooses the credentials with which a command calls the KMS of DIR.</summary>
internal static class OwnKms
{
    /// <summary>Returns the KMS's address and credentials. Warns if the shell's credentials are ignored.</summary>
    public static KmsAccess ChooseAccess(Layout layout)
    {
        if (EndpointEnvironment.FindIgnoredCredentials(layout, Environment.GetEnvironmentVariable) is { } variable)
        {
            Screen.Warning($"Ignoring {variable}, and acting as the IAM user {EndpointFiles.Administrator}.");
            Screen.Note("To act as another user, export this deployment's AWS_ENDPOINT_URL and that user's key.");
        }

        return EndpointEnvironment.KmsAccessOf(layout, Environment.GetEnvironmentVariable);
    }
}

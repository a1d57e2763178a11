using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Setup.Init;

/// <summary>Gives an application access to the KMS: an IAM user, a policy for the application's own keys, and an access key in its env file.</summary>
internal sealed class ApplicationAccess(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>Creates the application's IAM user, and writes its access key to the application's environment file.
    /// Does nothing if that file has a key or was moved away, so that a deleted user is not created again.</summary>
    public void CreateMissing(string name)
    {
        var applications = new Applications(layout);
        if (!applications.LacksAccessKey(name))
        {
            return;
        }

        var endpoint = new EndpointFiles(layout);
        var identities = endpoint.Identities;
        if (ApplicationPolicy.FindUser(identities.Read().Record, name) is null && RevocationMark.Read(endpoint.Records.Read(), name) is not null)
        {
            throw new RefusalException(
                $"{name} gets no IAM user, because it would inherit the KMS keys of a deleted application of that name.",
                "Remove it from the answers, and delete it with `strongroom app delete`. Then use `strongroom app create`."
            );
        }

        identities.Change(record => ApplicationPolicy.FindUser(record, name) is null ? WithApplication(record, name) : record);

        // Accept only a user that looks as this method creates it. Another user of this name may have more permissions.
        if (ApplicationPolicy.FindUser(identities.Read().Record, name) is not { Policies: [{ Name: ApplicationPolicy.Name }], Keys: [var key] })
        {
            progress.Warning(
                $"The IAM user {name} exists already, so {applications.EnvironmentFileOf(name)} gets no access key. `strongroom iam` can create another user."
            );
            return;
        }

        applications.AddAccessKey(name, key.Id, key.Secret);
        progress.Done($"created the IAM user {name}, which may use the KMS keys alias/{name} and alias/{name}/*");
    }

    private IdentityRecord WithApplication(IdentityRecord record, string name)
    {
        record = ApplicationPolicy.WithUser(record, name, time.GetUtcNow());
        return record.WithKey(ApplicationPolicy.FindUser(record, name)!, UniqueId.NewAccessKey(time.GetUtcNow()));
    }
}

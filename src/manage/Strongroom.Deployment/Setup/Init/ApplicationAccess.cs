using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Setup.Init;

/// <summary>Gives an application access to the KMS: an IAM user, a policy for the application's own keys, and an access key in its env file.</summary>
internal sealed class ApplicationAccess(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>Does nothing if the application's file has an access key or was moved away. So a user that an admin has deleted is not created again.</summary>
    public void CreateMissing(string name)
    {
        var applications = new Applications(layout);
        if (!applications.LacksAccessKey(name))
        {
            return;
        }

        var identities = new EndpointFiles(layout).Identities;
        identities.Change(record => ApplicationPolicy.FindUser(record, name) is null ? WithApplication(record, name) : record);

        // An interrupted run may have created the user. Any other user of this name may have more permissions.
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

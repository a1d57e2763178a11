using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Migrations;

/// <summary>Replaces the <see cref="IdentitiesRecord"/> of release 0.1 with records of the deployment. Nobody gains a right, so it needs no approval.</summary>
internal static class SharedIdentities
{
    public static async Task SplitAsync(RecordStore store, EnrolledServers servers, CancellationToken cancel)
    {
        while (store.State.Deployment is { Identities: { } shared } stored)
        {
            if (stored.Head is { Stage: DeploymentStage.Complete or DeploymentStage.Recovered })
            {
                await store.ChangeAsync(DeleteIfPresent, cancel);
                continue;
            }

            // The store may be a restored backup. WentBack leaves the revision as it is, so a machine's newer copy still replaces these records.
            var writes = stored.Records.WritesTo(RecordsOf(shared, servers.Names));
            await new DeploymentWriter(store).WriteAsync(stored, writes, DeploymentStage.WentBack, copied: 0, cancel);
        }
    }

    // That release kept tokens and secrets on each machine. So the import of each server is awaited.
    private static RecordSet RecordsOf(IdentitiesRecord shared, string[] servers)
    {
        var identities = RecordSet.Empty.WithIdentities(EarlierIdentities.Read(shared.Content));
        var withCa = Setting.Write(identities, Setting.EndpointAuthority, shared.Authority);
        return withCa.WithOnly(Receipt.AwaitedImports, [.. servers.Select(server => new Receipt(server, default))]);
    }

    private static void DeleteIfPresent(ChangeSet set)
    {
        if (set.Has(IdentitiesRecord.Path))
        {
            set.Delete(IdentitiesRecord.Path);
        }
    }
}

using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Kms.Kmip;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class KmipCertificateDatesTests : EmptyDeployment
{
    [Theory]
    [InlineData(1, 1, -1, true)]
    [InlineData(-1, 1, -1, false)]
    [InlineData(-1, 1, -3, true)]
    [InlineData(-1, -1, -1, true)]
    [InlineData(1, -1, -3, true)]
    public void Replaced_certificate_is_listed_until_it_has_expired_and_the_client_uses_a_valid_one(int oldEnd, int newEnd, int newUse, bool isListed)
    {
        Directory.CreateDirectory(At("kms"));
        var dates = new KmipCertificateDates(Layout);

        dates.Write([ClientWith(new("old", Now.AddDays(oldEnd), Now.AddDays(-2)), new("new", Now.AddDays(newEnd), Now.AddDays(newUse)))], Now);

        DatedCertificate[] all =
        [
            new(CertificateKind.OldKmipClient, "nas", "old", Now.AddDays(oldEnd)),
            new(CertificateKind.KmipClient, "nas", "new", Now.AddDays(newEnd)),
        ];
        Assert.Equal(all.Skip(isListed ? 0 : 1), dates.Read());
    }

    [Fact]
    public void File_is_written_only_when_the_clients_change()
    {
        Directory.CreateDirectory(At("kms"));
        var dates = new KmipCertificateDates(Layout);
        dates.Write([], Now);
        Assert.Equal("", Names("kms"));
        KmipClient[] clients = [ClientWith(new KmipCertificate("one", Now))];
        dates.Write(clients, Now);
        File.SetLastWriteTimeUtc(At("kms/kmip-certificates"), Now.UtcDateTime);

        dates.Write(clients, Now);
        Assert.Equal(Now.UtcDateTime, File.GetLastWriteTimeUtc(At("kms/kmip-certificates")));

        dates.Write([], Now);
        Assert.Empty(dates.Read());
    }

    [Fact]
    public async Task Loop_survives_a_failed_write_and_keeps_the_copy_while_the_kms_does_not_serve()
    {
        var clock = new TestClock();
        var dates = new KmipCertificateDates(Layout);
        KmipClient[]? clients = [ClientWith(new KmipCertificate("one", Now))];
        using var stop = new CancellationTokenSource();

        // The first write fails, because the folder is missing.
        var running = dates.RunAsync(() => clients, NullLogger.Instance, clock, stop.Token);
        Assert.False(running.IsCompleted);
        await clock.NextWaitAsync();
        Directory.CreateDirectory(At("kms"));
        await ExpectCopyAfterStepAsync();

        File.Delete(At("kms/kmip-certificates"));
        await ExpectCopyAfterStepAsync();

        clients = null;
        await ExpectCopyAfterStepAsync();

        await stop.CancelAsync();
        await running.WaitAsync(Waiting.Limit, Cancel);

        async Task ExpectCopyAfterStepAsync()
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            await clock.NextWaitAsync();
            Assert.Equal("one", Assert.Single(dates.Read()).Source);
        }
    }

    private static KmipClient ClientWith(params KmipCertificate[] certificates) => new("account", "region", "nas", "id", "arn", "scope", "key", certificates);
}

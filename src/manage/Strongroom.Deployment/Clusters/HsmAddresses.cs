using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Deployment.Clusters;

/// <summary>Updates strongroom.json and DIR/client when an HSM serves at a new address.</summary>
/// <remarks>The HSM reads its address from hsm.json, which <c>hsm set-address</c> and administrators change.</remarks>
public sealed class HsmAddresses(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>Changes the address of an HSM. The HSM uses the new address after its next start.</summary>
    /// <exception cref="RefusalException">The HSM can't serve at this address.</exception>
    public void Set(HsmRecord hsm, IPAddress address)
    {
        var id = hsm.Id;
        if (HsmSettings.ReadAddress(layout, id) == address.ToString())
        {
            return;
        }

        // If the HSM already serves at this address, it uses the ports itself. So they are not checked then.
        if (hsm.Address != address.ToString())
        {
            HsmAddress.Check(address, DeploymentFile.Read(layout).Hsms.Select(other => other.Address).ToHashSet());
        }

        HsmSettings.WriteAddress(layout, id, address);
    }

    /// <summary>Records the addresses at which HSMs serve now. Clients of this machine that start after this use the new addresses.</summary>
    /// <param name="serving">The addresses by HSM id. HSMs that strongroom.json does not list are ignored.</param>
    /// <returns>The ids of the HSMs that have moved.</returns>
    public string[] RecordAddresses(IReadOnlyDictionary<string, string> serving)
    {
        var moved = DeploymentFile.Read(layout).Hsms.Where(HasMoved).ToArray();
        if (moved.Length == 0)
        {
            return [];
        }

        // strongroom.json is changed last, so that an interrupted change is repeated.
        foreach (var cluster in moved.GroupBy(hsm => hsm.Cluster))
        {
            ClientConfiguration.MoveHsms(layout, cluster.Key, cluster.ToDictionary(hsm => hsm.Address, hsm => serving[hsm.Hsm]));
        }

        DeploymentFile.Change(layout, record =>
            record with
            {
                Hsms = [.. record.Hsms.Select(hsm => HasMoved(hsm) ? hsm with { Address = serving[hsm.Hsm] } : hsm)],
            }
        );
        return [.. moved.Select(hsm => hsm.Hsm)];

        bool HasMoved(HsmRecord hsm) => serving.TryGetValue(hsm.Hsm, out var address) && address != hsm.Address;
    }

    /// <summary>Follows the addresses of all HSMs until it is stopped. This is needed because an HSM can also restart without a command.</summary>
    public Task RunAsync(ILogger log, CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            TimeProvider.System,
            cancel => RecordMovedHsmsAsync(log, cancel),
            error => error is RefusalException or IOException or UnauthorizedAccessException,
            log.AddressesNotFollowed,
            stop
        );

    private async Task RecordMovedHsmsAsync(ILogger log, CancellationToken stop)
    {
        var addressByHsm = new Dictionary<string, string>();
        foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(HasNewAddressSetting))
        {
            if (await TryQueryAddressAsync(hsm, stop) is { } address)
            {
                addressByHsm[hsm.Hsm] = address;
            }
        }

        foreach (var hsm in RecordAddresses(addressByHsm))
        {
            log.HsmMoved(hsm, addressByHsm[hsm]);
        }

        bool HasNewAddressSetting(HsmRecord hsm) => HsmSettings.ReadAddress(layout, hsm.Id) is { } address && address != hsm.Address;
    }

    internal static string? ParseAddress(string endPoint) => IPEndPoint.TryParse(endPoint, out var parsed) ? parsed.Address.ToString() : null;

    private async Task<string?> TryQueryAddressAsync(HsmRecord hsm, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            return ParseAddress((await new ClusterControl(layout).DescribeHsmAsync(hsm, deadline.Token)).Address);
        }
        catch (Exception error) when (error is HsmUnreachableException || (error is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }
}

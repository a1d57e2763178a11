using System.Net;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>A new machine's request to join. The machine repeats it until it is admitted.</summary>
/// <param name="RootOfTrust">That of its HSM, as the machine states it.</param>
/// <param name="KmsKey">The identity of its KMS server; empty if it has none.</param>
internal sealed record JoinRequest(string Token, Machine Machine, SentApplication Hsm, string RootOfTrust, byte[] KmsKey)
{
    /// <summary>Whether the command has shown a request. If that request was rejected or has expired, the server does not open another.</summary>
    public bool IsOpen { get; init; }

    /// <summary>What admins approve. It covers everything that the cluster will trust.</summary>
    public string Acts =>
        HsmAdmission.OperationsOf(
            Application,
            MachineOperationTexts.Add(Machine.Name, Machine.Address, Machine.Zone, RootOfTrust, MachinePort.PinOf(Machine.Certificate))
        );

    internal SentApplication Application => Hsm with { Address = Machine.Address, RootOfTrust = RootOfTrust, KmsServer = Machine.KmsServer, KmsKey = KmsKey };

    /// <summary>Returns the address of the machine that these operations add; null if they add none.</summary>
    public static IPAddress? FindAddress(string operations) =>
        operations.Split(' ') is ["add", "the", "machine", _, "at", var text, ..] && IPAddress.TryParse(text, out var address) ? address : null;
}

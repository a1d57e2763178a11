using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Machines;

/// <summary>The record of a machine. The cluster's store has one for each machine, and all machines trust exactly these.</summary>
/// <param name="Certificate">Its self-signed certificate for etcd and for <see cref="MachinePort"/>, in PEM.</param>
/// <param name="Store">The etcd in which it has a member. Records of other etcds come from a backup, or from before a recovery.</param>
public sealed partial record Machine(string Name, string Zone, string Address, string Certificate, string Store)
{
    /// <summary>The <see cref="Store"/> of a machine whose removal has finished. No etcd has this name.</summary>
    internal const string RemovedStore = "removed";

    public static RecordKind<Machine> Kind { get; } = new("machines", MachineJson.Default.Machine, machine => machine.Name);

    public string[] Hsms { get; set; } = [];

    /// <summary>Null if it has none.</summary>
    public string? KmsServer { get; init; }

    public MachineStage Stage { get; init; }

    /// <summary>Whether its removal has begun. It then can't remove another machine, so removals at the same time always leave one HSM.</summary>
    public bool IsBeingRemoved { get; init; }

    /// <summary>Whether admins have approved its removal with <c>--stolen</c>. That applies to every later run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStolen { get; init; }

    /// <summary>Whether it was the second machine. It then votes only while there is a third.</summary>
    public bool IsSecond { get; init; }

    [JsonIgnore]
    public string EtcdAddress => MemberProgram.ClientAddress(Address);

    [JsonIgnore]
    public string PeerUrl => MemberProgram.PeerUrl(Address);

    /// <summary>This machine's host name, without its domain.</summary>
    public static string DefaultName => Environment.MachineName.Split('.')[0].ToLowerInvariant();

    /// <summary>Whether a text can be the name of a machine or of a zone.</summary>
    public static bool IsName(string text) => NameForm().IsMatch(text);

    public static string CheckName(string text)
    {
        if (IsName(text))
        {
            return text;
        }

        throw new RefusalException(
            $"'{text}' can't be the name of a machine or a zone.",
            "Choose up to 32 lower-case letters, digits and hyphens, with --machine or --zone."
        );
    }

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9-]{0,31}\z")]
    private static partial Regex NameForm();
}

using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip;

/// <summary>Query and Discover Versions.</summary>
public static class ServerFacts
{
    private const int AskOperations = 1;
    private const int AskObjects = 2;
    private const int AskInformation = 3;
    private const int AskCapabilities = 0xB;
    private const int LastQueryFunction = 0xE;

    /// <summary>Answers Query. All other query functions ask for lists that are empty on this server.</summary>
    public static IEnumerable<Ttlv?> Query(Ttlv request, int version)
    {
        if (request.Items.FirstOrDefault(item => item.Expect(ItemType.Enumeration).Number is < 1 or > LastQueryFunction) is { } unknown)
        {
            throw Refusals.Invalid($"QueryFunction 0x{unknown.Number:X} is not supported.");
        }

        var asked = request.Items.Select(item => item.Number).ToHashSet();
        var types = Enum.GetValues<ObjectType>().Where(type => version < Versions.V2_0 || type != ObjectType.Template);
        Ttlv[] capabilities =
        [
            Ttlv.Of(StreamingCapability, flag: true),
            Ttlv.Of(AsynchronousCapability, flag: false),
            Ttlv.Of(AttestationCapability, flag: false),
            Ttlv.Of(BatchUndoCapability, flag: false),
            Ttlv.Of(BatchContinueCapability, flag: true),
        ];
        return
        [
            .. IfAsked(AskOperations, Operations.AvailableIn(version).Select(operation => Ttlv.Of(KmipTag.Operation, operation))),
            .. IfAsked(AskObjects, types.Select(type => Ttlv.Of(KmipTag.ObjectType, type))),
            .. IfAsked(AskInformation, Ttlv.Of(VendorIdentification, "Strongroom"), Ttlv.Of(ServerInformation)),
            .. IfAsked(AskCapabilities, Ttlv.Of(CapabilityInformation, IfAsked(AskCapabilities, capabilities))),
        ];

        // Returns the answers if the client asked the question, but only those that its KMIP version defines.
        IEnumerable<Ttlv> IfAsked(int question, params IEnumerable<Ttlv> answers) =>
            answers.Where(answer => asked.Contains(question) && Versions.HasTag(version, answer.Tag));
    }

    public static IEnumerable<Ttlv> DiscoverVersions(Ttlv request)
    {
        var offered = request.Items.Select(Versions.Read).OfType<int>();
        var usable = request.Items is [] ? Versions.All : Versions.All.Intersect(offered);
        return usable.Select(Versions.Write);
    }
}

using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip;

/// <summary>Query and Discover Versions.</summary>
public static class ServerFacts
{
    private const int AskOperations = 1;
    private const int AskObjects = 2;
    private const int AskInformation = 3;
    private const int AskCapabilities = 0xB;
    private const int LastQuestion = 0xE;

    /// <summary>The standard's other questions ask for lists, such as that of extensions. These lists are empty.</summary>
    public static IEnumerable<Ttlv?> Query(Ttlv request, int version)
    {
        var asked = request
            .Items.Select(item =>
                item.Expect(ItemType.Enumeration).Number is >= 1 and <= LastQuestion
                    ? item.Number
                    : throw Refusals.Invalid($"QueryFunction 0x{item.Number:X} is not supported.")
            )
            .ToHashSet();
        IEnumerable<Ttlv> If(int question, params IEnumerable<Ttlv> answers) =>
            answers.Where(answer => asked.Contains(question) && Versions.Has(version, answer.Tag));
        return
        [
            .. If(AskOperations, Operations.In(version).Select(operation => Ttlv.Of(KmipTag.Operation, operation))),
            .. If(
                AskObjects,
                Enum.GetValues<ObjectType>().Where(type => version < 20 || type != ObjectType.Template).Select(type => Ttlv.Of(KmipTag.ObjectType, type))
            ),
            .. If(AskInformation, Ttlv.Of(VendorIdentification, "Strongroom"), Ttlv.Of(ServerInformation)),
            .. If(
                AskCapabilities,
                Ttlv.Of(
                    CapabilityInformation,
                    If(
                        AskCapabilities,
                        Ttlv.Of(StreamingCapability, true),
                        Ttlv.Of(AsynchronousCapability, false),
                        Ttlv.Of(AttestationCapability, false),
                        Ttlv.Of(BatchUndoCapability, false),
                        Ttlv.Of(BatchContinueCapability, true)
                    )
                )
            ),
        ];
    }

    public static IEnumerable<Ttlv> DiscoverVersions(Ttlv request) =>
        (request.Items is [] ? Versions.All : Versions.All.Intersect(request.Items.Select(Versions.Read).OfType<int>())).Select(Versions.Write);
}

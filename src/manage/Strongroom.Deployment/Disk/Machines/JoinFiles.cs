using System.Text.Json;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The answers that a joining machine has got. A repeated join needs them after its token has expired.</summary>
internal sealed class JoinFiles(Layout layout, ClusterId cluster)
{
    private readonly string _folder = new MemberFiles(layout, cluster).Folder;

    public bool HasOffer => File.Exists(OfferFile);

    private string OfferFile => Path.Combine(_folder, "offer.json");

    private string AdmissionFile => Path.Combine(_folder, "admission.json");

    public JoinOffer ReadOffer() => SavedJson.Read(OfferFile, JoinJson.Default.JoinOffer)!;

    public void Write(JoinOffer offer) => PrivateFile.Write(OfferFile, JsonSerializer.Serialize(offer, JoinJson.Default.JoinOffer));

    public SentAdmission? ReadAdmission() => File.Exists(AdmissionFile) ? SavedJson.Read(AdmissionFile, JoinJson.Default.JoinAnswer)!.Admission : null;

    public void Write(JoinAnswer admitted) => PrivateFile.Write(AdmissionFile, JsonSerializer.Serialize(admitted, JoinJson.Default.JoinAnswer));

    public string WriteShareSet(string text)
    {
        var file = Path.Combine(_folder, "share-set.json");
        PrivateFile.Write(file, text);
        return file;
    }
}

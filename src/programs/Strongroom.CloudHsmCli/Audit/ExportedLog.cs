using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The log of one HSM in an export, or a copy of a log.</summary>
/// <param name="Hsm">The id of the HSM whose log this must be. Null if nothing in the folder names the HSM.</param>
/// <param name="End">The signed end of the log at the time of the export. Null in a copy of a log.</param>
internal sealed record ExportedLog(string Directory, string? Hsm, AuditHead? End)
{
    /// <param name="hsm">The id of an HSM, to return only its log. Null: return all logs.</param>
    /// <exception cref="CommandRefusedException">The folder does not contain a log of this HSM.</exception>
    public static IReadOnlyList<ExportedLog> Find(string directory, string? hsm)
    {
        ExportedLog[] all = [.. ExportFolders.ListLogFolders(directory).Select(ReadLog)];
        ExportedLog[] wanted = [.. all.Where(log => hsm is null || log.Hsm == hsm)];
        return wanted.Length > 0
            ? wanted
            : throw new CommandRefusedException(
                $"--hsm: there is no log of {hsm} in {directory}. It has the logs of {string.Join(", ", all.Select(log => log.Hsm ?? "an HSM that is not named"))}"
            );

        ExportedLog ReadLog(string folder)
        {
            var isTopFolder = folder == directory;
            var end = ExportFolders.ReadSignedEnd(folder);
            return new ExportedLog(folder, isTopFolder ? end?.Hsm : Path.GetFileName(folder), end);
        }
    }

    /// <returns>Null if the certificate is not that of an HSM.</returns>
    public static string? HsmOf(X509Certificate2 certificate) =>
        certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false).Split(':') is ["HSM", var hsm] ? hsm : null;

    /// <summary>Returns the certificates that name this HSM, or all if none does.</summary>
    public X509Certificate2[] ChooseCertificates(X509Certificate2[] all)
    {
        X509Certificate2[] ofThisHsm = [.. all.Where(certificate => Hsm is not null && HsmOf(certificate) == Hsm)];
        return ofThisHsm.Length > 0 ? ofThisHsm : all;
    }
}

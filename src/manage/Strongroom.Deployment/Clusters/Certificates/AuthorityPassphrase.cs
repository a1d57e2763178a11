using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>Changes the passphrase of the identity CAs and of the customer's CA. Their keys and certificates stay the same.</summary>
/// <param name="ceremony">The folder of the identity CAs.</param>
/// <param name="customer">The customer's CA, if it has the same passphrase; otherwise null.</param>
public sealed class AuthorityPassphrase(string ceremony, CustomerAuthority? customer)
{
    private readonly CeremonyRoots _roots = new(ceremony);

    /// <summary>Runs the checks that need no passphrase.</summary>
    public void RequireKeys()
    {
        if (!_roots.Exist)
        {
            throw new RefusalException($"There are no identity CAs in {ceremony}.", "Mount their medium, and name their folder with --ceremony.");
        }

        if (!_roots.AreEncrypted)
        {
            throw new RefusalException($"The identity CAs in {ceremony} have no passphrase, so there is none to change.");
        }

        if (customer is { Exists: false })
        {
            throw new RefusalException(
                $"{customer.KeyFile} or its certificate is missing.",
                "Name the folder of your CA with --ca-folder, or leave that option out."
            );
        }
    }

    /// <summary>Gives all keys the new passphrase. After an interruption, the same call changes the rest.</summary>
    /// <param name="presentForms">The forms in which the present passphrase may have been stored.</param>
    public void Change(byte[][] presentForms, byte[] next, IProgress<ProgressReport> progress)
    {
        RequireKeys();
        if (presentForms.Any(form => form.AsSpan().SequenceEqual(next)))
        {
            throw new RefusalException("The new passphrase is the same as the present one.", "Repeat the command with another one.");
        }

        // Two commands at the same time could give the keys different passphrases.
        using var heldLock = UnfinishedRoots.Lock(ceremony);
        List<AuthorityKeyFile> files = [new(_roots.KeyFile(RootKind.Owner)), new(_roots.KeyFile(RootKind.Manufacturer))];
        if (customer is not null)
        {
            files.Add(new(customer.KeyFile));
        }

        // All keys are opened first, so that a wrong passphrase changes nothing.
        var encrypted = files.ConvertAll(file => file.EncryptAgain(presentForms, next));
        foreach (var (file, pem) in files.Zip(encrypted))
        {
            if (pem is null)
            {
                progress.Done($"{file.Path} already has the new passphrase");
                continue;
            }

            file.Replace(pem);
            progress.Done($"{file.Path} has the new passphrase");
        }
    }
}

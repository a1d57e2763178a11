namespace Strongroom.HsmHost.CommandLine;

/// <summary>The text of strongroom-hsm --help.</summary>
internal static class Usage
{
    private const string Text = """
        strongroom-hsm: one HSM of a Strongroom cluster, in one process. "strongroom up" starts it for you.

        strongroom-hsm create --state DIRECTORY --hsm ID --address IP --store STORE --root-of-trust TYPE [--share-set FOLDER] [--tpm TPM] [--pcrs LIST] [--external-key KEY] [--external-key-env FILE] [--like PATH] [--zone ZONE] [--store-exists | --store-later] [--passphrase-stdin]
            Draws the identity of a new HSM. The passphrase is asked for on the terminal. With --store-exists it refuses if there is no store yet. With --store-later it does not ask the store.
            --fips-module FILE --fips-config FILE [--fips-certificate NUMBER] choose a FIPS provider. --fips-like DIRECTORY takes that of another HSM.
            TYPE is file, passphrase, shares, tpm2, tpm2+passphrase, pkcs11 or kms. --like takes the share set, TPM, PCRs and external key from another HSM's directory, or the set from a backup.
            With a TPM or an external key, it also asks for the recovery shares, unless --like names an HSM or backup with the same set.
        strongroom-hsm run --state DIRECTORY [--exit-with-parent] [--development]
            Serves. With --exit-with-parent it stops when its standard input ends. It starts with a cleared environment only.
            With --development, create and run need no locked memory. The HSM then serves only a cluster of "strongroom dev".
        strongroom-hsm unseal --state DIRECTORY [--shares] [--siblings] [--unattended] [--detailed-exit-code] [--passphrase-stdin]
            Gives the passphrase or shares to the HSM that runs on this directory. --shares uses recovery shares.
            --siblings also gives each share to the sealed HSMs in the neighbouring directories that use the same set.
            --unattended is for scripts and services: a wrong passphrase is not sent, so it does not count towards zeroizing.
            With --detailed-exit-code too, a wrong passphrase gives the exit code 3 instead of 1.
        strongroom-hsm provision --steps DESCRIPTOR
            Runs create, unseal and restore for "strongroom", so that a pipe needs each secret only once.
        strongroom-hsm create-shares --out FOLDER --holders NAME[=password|=card:FILE|=age1…],… --threshold NUMBER
            Creates a set of shares and the transcript of the ceremony.
        strongroom-hsm set-root-of-trust --state DIRECTORY [--root-of-trust TYPE] [--share-set FOLDER] [--tpm TPM] [--pcrs LIST] [--external-key KEY] [--external-key-env FILE] [--shares] [--passphrase-stdin]
            Changes the root of trust of the HSM that runs on this directory. "strongroom root-of-trust set" calls it for you.
        strongroom-hsm try-external-key --state DIRECTORY [--unattended]
            Checks that the HSM's key in a device or another KMS still opens its root key. "strongroom doctor" calls it for you.
            With --unattended, a device gets only a PIN that it has accepted before, and none after it has counted a wrong one.
        strongroom-hsm try-fips --fips-module FILE --fips-config FILE
            Loads a FIPS provider, runs the self-tests, and prints its name. "strongroom doctor" calls it for you.
        strongroom-hsm try-start --state DIRECTORY [--fips-module FILE --fips-config FILE]
            Reads an HSM's settings, runs the self-tests, and prints the version. An HSM calls it before a planned restart.
        strongroom-hsm zeroize --state DIRECTORY --hsm ID [--reason TEXT]
            Destroys the HSM's root key at once and without a question, also if the HSM is sealed or stopped.
        strongroom-hsm restore --state DIRECTORY --backup FILE [--root-key FILE] [--kms-store STORE --kms-files DIRECTORY] [--at-least EPOCH.SEQUENCE.KMS-SEQUENCE] [--passphrase-stdin]
            Hands a backup, and what opens it, to the blank HSM that runs on this directory; with the two options for the KMS, its KMS too. With --at-least, it exits with 4 if the backup is damaged or older. "strongroom restore" calls it for you.

        Example:
          strongroom-hsm unseal --state .strongroom/hsms/hsm-abcdefghijk
        """;

    public static int Print(TextWriter to)
    {
        to.WriteLine(Text);
        return 0;
    }
}

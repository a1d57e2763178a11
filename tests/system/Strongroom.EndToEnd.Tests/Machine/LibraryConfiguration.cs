namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>A configuration of the PKCS#11 library for one application, as configure-pkcs11 writes it.</summary>
internal static class LibraryConfiguration
{
    /// <summary>Writes it and returns its path, the value of STRONGROOM_PKCS11_CONFIG.</summary>
    /// <param name="options">What the application needs beside the cluster's address: <c>--key-types RSA EC</c>.</param>
    public static string Write(Scratch scratch, QuickstartDeployment deployment, params string[] options)
    {
        var file = scratch["cloudhsm-pkcs11.cfg"];
        Programs
            .Run(
                Path.Combine(deployment.Dir, "bin", "configure-pkcs11"),
                [
                    "-a",
                    deployment.Address(),
                    "--hsm-ca-cert",
                    Path.Combine(deployment.Dir, "customer", "customerCA.crt"),
                    "--log-type",
                    "term",
                    "--log-level",
                    "warn",
                    "--config-file",
                    file,
                    .. options,
                ]
            )
            .MustSucceed();
        return file;
    }
}

namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>The system's openssl program, which verifies what the HSM made.</summary>
public static class OpenSslCommand
{
    public static Finished Run(params string[] arguments) => Programs.Run("openssl", arguments);
}

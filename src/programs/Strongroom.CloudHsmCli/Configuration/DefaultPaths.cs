namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>Where CloudHSM's clients keep their files on this system.</summary>
internal static class DefaultPaths
{
    private static string WindowsFolder => Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData), "Amazon", "CloudHSM");

    public static string DataFolder => OperatingSystem.IsWindows() ? Path.Combine(WindowsFolder, "data") : "/opt/cloudhsm/etc";

    public static string CustomerCa => Path.Combine(OperatingSystem.IsWindows() ? WindowsFolder : DataFolder, "customerCA.crt");

    public static string Configuration(string component) => Path.Combine(DataFolder, $"cloudhsm-{component}.cfg");

    public static string Log(string component) => Path.Combine(OperatingSystem.IsWindows() ? WindowsFolder : "/opt/cloudhsm/run", $"cloudhsm-{component}.log");
}

"""Compiles and runs the code of the manual's pages as it is printed, and runs the example for ASP.NET. Both use the NuGet packages."""
import json
import os
import re
import shutil
import socket
import subprocess
import time
import urllib.request
import zipfile
from pathlib import Path

import pytest
from conftest import ROOT, Deployment

PACKAGES = os.environ.get("STRONGROOM_PACKAGES", str(ROOT / "artifacts/packages"))
VERSION = (ROOT / "VERSION").read_text().strip()
DOTNET_PAGES = ["docs/use/dotnet.md", "src/client/Strongroom.Client/README.md", "src/client/Strongroom.AspNetCore/README.md"]


def blocks(page: str, language: str) -> list[str]:
    found = re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text(), re.S | re.M)
    assert found, page
    return found


def credentials(deployment: Deployment) -> dict[str, str]:
    return dict(zip(("HSM_USER", "HSM_PASSWORD"), deployment.variables["STRONGROOM_PIN"].split(":", 1)))


def write_project(file: Path, *items: str, sdk: str = "Microsoft.NET.Sdk.Web") -> None:
    file.parent.mkdir(exist_ok=True)
    file.write_text(f"""<Project Sdk="{sdk}">
      <PropertyGroup>
        <OutputType>Exe</OutputType>
        <TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
        <TreatWarningsAsErrors>true</TreatWarningsAsErrors><NoWarn>NU1603</NoWarn><NuGetAudit>false</NuGetAudit><RunAnalyzers>false</RunAnalyzers>
        <RestorePackagesPath>../packages</RestorePackagesPath>
      </PropertyGroup>
      <ItemGroup>{"".join(items)}</ItemGroup>
    </Project>""")


def package(name: str, version: str = "11.0.*") -> str:
    return f'<PackageReference Include="{name}" Version="{version}" />'


def create_application(folder: Path, *items: str) -> Path:
    write_project(folder / "Page.csproj", *items)
    commands = next(block for block in blocks("docs/start/installing.md", "sh") if "dotnet add package" in block)
    subprocess.run(["bash", "-euc", commands], cwd=folder, env={**os.environ, "PACKAGES": PACKAGES, "VERSION": VERSION}, check=True)
    return folder


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return create_application(tmp_path_factory.mktemp("page"))


def serve_until_healthy(command: Path, folder: Path, variables: dict[str, str]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as free:
        url = f"http://127.0.0.1:{free.getsockname()[1]}"
    direct, end = urllib.request.build_opener(urllib.request.ProxyHandler({})), time.monotonic() + 120
    with subprocess.Popen([command, "--urls", url], cwd=folder, env=variables) as server:
        try:
            while server.poll() is None and time.monotonic() < end:
                try:
                    assert direct.open(f"{url}/health").read() == b"Healthy"
                    return
                except OSError:
                    time.sleep(0.2)
            pytest.fail("the server did not become healthy")
        finally:
            server.kill()


@pytest.mark.parametrize("code", [pytest.param(code, id=f"{page}-{number}") for page in DOTNET_PAGES for number, code in enumerate(blocks(page, "csharp"))])
def test_dotnet_code_runs_twice(deployment: Deployment, project: Path, code: str) -> None:
    has_document = "AddOpenApi" in code
    if has_document:
        project = create_application(project.parent / "openapi", package("Microsoft.AspNetCore.OpenApi"), package("Microsoft.Extensions.ApiDescription.Server"))
    (project / "Program.cs").write_text(code)
    deployment.run("dotnet", "build", "--disable-build-servers", "--output", "bin", cwd=project, CLOUDHSM_PIN="", STRONGROOM_PKCS11_CONFIG="")
    assert not has_document or "/keys" in json.loads((project / "obj/Page.json").read_text())["paths"]
    for _ in range(2):
        if "app.Run()" in code:
            serve_until_healthy(project / "bin/Page", project, deployment.variables)
            assert all("<encryptedKey label=" in file.read_text() for file in project.glob("keys/*.xml"))
        else:
            assert deployment.run(project / "bin/Page", cwd=project, **credentials(deployment))


def test_application_works_after_each_reset(deployment: Deployment, project: Path, tmp_path: Path) -> None:
    (project / "Program.cs").write_text(blocks("src/client/Strongroom.AspNetCore/README.md", "csharp")[0])
    application = f'<ProjectReference Include="{project}/Page.csproj" />'
    packages = [package("Strongroom.Testing", VERSION), package("Microsoft.AspNetCore.Mvc.Testing")]
    # With the SDK 11.0.100, a web project that references another web project fails to build.
    write_project(tmp_path / "Tests.csproj", application, *packages, sdk="Microsoft.NET.Sdk")
    shutil.copy(project / "nuget.config", tmp_path)
    (tmp_path / "Tests.cs").write_text("""
        using Microsoft.AspNetCore.DataProtection;
        using Microsoft.AspNetCore.Hosting;
        using Microsoft.AspNetCore.Mvc.Testing;
        using Microsoft.Extensions.DependencyInjection;

        static class Tests
        {
            static async Task Main()
            {
                await using var strongroom = await Strongroom.Testing.StrongroomProcess.StartAsync();
                for (var test = 0; test < 3; test++)
                {
                    RECIPE
                    factory.Services.GetDataProtector("cookies").Protect("ana");
                    Console.WriteLine($"result: {await client.GetStringAsync("/health")}");
                }
            }
        }""".replace("RECIPE", blocks("docs/use/tests.md", "csharp")[0]))
    deployment.run("dotnet", "build", "--disable-build-servers", "--output", "bin", cwd=tmp_path)
    assert deployment.run(tmp_path / "bin/Tests", cwd=tmp_path / "bin").count("result: Healthy") == 3


def test_each_package_has_a_description() -> None:
    for file in Path(PACKAGES).glob(f"*.{VERSION}.nupkg"):
        with zipfile.ZipFile(file) as archive:
            assert b"Package Description" not in archive.read(file.name.replace(f"{VERSION}.nupkg", "nuspec"))


def test_trimmed_application_reads_its_key_after_a_restart(deployment: Deployment, project: Path, tmp_path: Path) -> None:
    (project / "Program.cs").write_text(blocks("src/client/Strongroom.AspNetCore/README.md", "csharp")[0])
    options = ["--disable-build-servers", "--use-current-runtime", "-p:PublishTrimmed=true", "-p:TreatWarningsAsErrors=false"]
    deployment.run("dotnet", "publish", *options, "--output", tmp_path, cwd=project)
    for _ in range(2):
        serve_until_healthy(tmp_path / "Page", tmp_path, deployment.variables)
        assert len(list(tmp_path.glob("keys/*.xml"))) == 1


@pytest.mark.parametrize("code", [pytest.param(code, id=str(number)) for number, code in enumerate(blocks("docs/use/java.md", "java"))])
def test_java_code_runs(deployment: Deployment, jar: Path, tmp_path: Path, code: str) -> None:
    cluster = json.loads(Path(deployment.variables["STRONGROOM_PKCS11_CONFIG"]).read_text())["clusters"][0]
    (tmp_path / "Page.java").write_text(code)
    assert deployment.run("java", "-cp", jar, tmp_path / "Page.java", cluster["hsms"][0]["address"], cluster["ca_file"], **credentials(deployment))


def test_example_loses_no_request_and_no_cookie(deployment: Deployment) -> None:
    assert deployment.run(ROOT / "examples/aspnet/run", deployment.folder, STRONGROOM_PACKAGES=PACKAGES).endswith("== Done\n")

[assembly: SystemTest(Needs.Programs)]
